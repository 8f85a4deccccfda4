#include "pki/anchor.h"

#include <openssl/x509v3.h>

#include "pki/memo.h"
#include "pki/openssl.h"

namespace kiln::pki {
namespace {

using Constraints = std::unique_ptr<NAME_CONSTRAINTS, Deleter<NAME_CONSTRAINTS_free>>;

Constraints constraints_of(const X509* authority) {
  return Constraints(
      static_cast<NAME_CONSTRAINTS*>(X509_get_ext_d2i(authority, NID_name_constraints, nullptr, nullptr)));
}

bool exclude_chassis(X509* root) {
  Constraints constraints = constraints_of(root);
  if (!constraints) constraints.reset(NAME_CONSTRAINTS_new());
  std::unique_ptr<GENERAL_SUBTREE, Deleter<GENERAL_SUBTREE_free>> chassis(GENERAL_SUBTREE_new());
  if (!constraints || !chassis ||
      !a2i_GENERAL_NAME(chassis->base, nullptr, nullptr, GEN_DNS, kChassisName, 1))
    return false;
  if (!constraints->excludedSubtrees) constraints->excludedSubtrees = sk_GENERAL_SUBTREE_new_null();
  return sk_GENERAL_SUBTREE_push(constraints->excludedSubtrees, chassis.release()) > 0 &&
         X509_add1_ext_i2d(root, NID_name_constraints, constraints.get(), 1, X509V3_ADD_REPLACE) == 1 &&
         i2d_re_X509_tbs(root, nullptr) > 0;  // or it would be written as it was read
}

Result<std::string> constrained(const std::string& pem) {
  const ErrorQueue errors;
  KILN_TRY_ASSIGN(const Bio all, open_pem(pem));
  std::string anchors;
  while (const X509Certificate anchor = next_certificate(all.get())) {
    if (X509_self_signed(anchor.get(), 0) == 1 && !exclude_chassis(anchor.get()))
      return openssl_error(ErrorCode::failed, "cannot add name constraints to a root CA");
    anchors += to_pem(anchor.get());
  }
  if (anchors.empty()) return fail(ErrorCode::malformed, "there is no certificate to trust");
  return anchors;
}

}  // namespace

Result<std::string> without_chassis(const std::string& pem) {
  static Memo<std::string, Result<std::string>> memo;
  return memo.of(pem, [&] { return constrained(pem); });
}

Result<> check_names(const std::string& leaf_pem, const std::string& chain) {
  const ErrorQueue errors;
  KILN_TRY_ASSIGN(const X509Certificate leaf, parse_certificate(leaf_pem));
  X509_check_purpose(leaf.get(), -1, 0);  // reads its alternative names
  KILN_TRY_ASSIGN(const Bio all, open_pem(chain));
  while (const X509Certificate authority = next_certificate(all.get()))
    if (const Constraints constraints = constraints_of(authority.get());
        constraints && NAME_CONSTRAINTS_check(leaf.get(), constraints.get()) != X509_V_OK)
      return fail(
          ErrorCode::denied,
          std::string(
              "the CA's name constraints must allow the node's name and address and, for a chassis, ") +
              kChassisName);
  return {};
}

}  // namespace kiln::pki
