#include "config/checks/anchors.h"

#include "pki/chain.h"

namespace kiln::config {

void read_anchors(CaSpec& ca, const SafetySpec& safety, const FileIo& files, Diags& diags) {
  constexpr std::size_t kLongestBundle = 1 << 20;
  for (const std::string& path : ca.trust) {
    const Result<std::string> pem = files.read_start(path, kLongestBundle + 1, FileIo::Takes::regular_files);
    if (!pem) {
      diags.error("file-unreadable", ca.places.at("trust"), pem.error().text());
      continue;
    }
    if (pem->size() > kLongestBundle) {
      Diag& diag = diags.error("file-too-large", ca.places.at("trust"),
                               '`' + path + "` is larger than 1 MiB; kiln reads only that much");
      diag.severity = safety.severity_of_doubts();
      diag.help = "keep only the certificates of the CA that you want to trust";
      if (safety.strict) continue;
    }
    if (const auto chain = pki::check_chain(*pem); !chain) {
      diags.error("bad-value", ca.places.at("trust"), '`' + path + "`: " + chain.error().text()).help =
          "use a PEM file that contains the root certificate of the other CA";
      continue;
    }
    const auto anchors = pki::read_certificates(*pem);  // and no key that is beside them
    for (const pki::Certificate& anchor : *anchors) ca.anchors += anchor.pem;
  }
}

}  // namespace kiln::config
