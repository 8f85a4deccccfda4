# workbench_for_test.cc and openssl_test.cc run the command openssl, with which hosts make their requests.
kiln_layer(pki RANK 1
  SOURCES authority.cc anchor.cc certificate.cc chain.cc describe.cc digest.cc issue.cc openssl.cc private_key.cc request.cc subject.cc verify.cc
  DEPENDS base
  LINK OpenSSL::Crypto
  TESTS authority_test.cc certificate_test.cc chain_test.cc digest_test.cc memo_test.cc openssl_test.cc request_test.cc verify_test.cc workbench_for_test.cc)
