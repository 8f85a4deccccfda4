#include "render/certificates.h"

#include <fmt/format.h>

#include <map>

#include "model/silence.h"
#include "render/line.h"
#include "render/plan/words.h"

namespace kiln::render {
namespace {

using survey::CertificateInUse;
using survey::CertificateStatus;

constexpr std::int64_t kDaysToWorry = 30;
constexpr std::size_t kOfSerial = 8;  ///< enough to tell them apart

Table::Cell served_cell(const CertificateInUse& certificate) {
  switch (certificate.served) {
    case CertificateInUse::Served::file:
      return {"yes", Tone::good};
    case CertificateInUse::Served::other:
      return {"no, serves " + certificate.shown.substr(0, kOfSerial), Tone::bad};
    case CertificateInUse::Served::nobody:
      return {"no response", Tone::bad};
    case CertificateInUse::Served::unknown:
      return {"unknown", Tone::warn};
    case CertificateInUse::Served::nowhere:
      return {"-"};
  }
  return {"-"};
}

std::string details(const CertificateStatus& certificate) {
  return fmt::format("  {} on {}: {}, issued by {}\n    serial  {}\n    SHA-256 {}\n", certificate.name,
                     host_text(certificate.node), certificate.subject, certificate.issuer, certificate.serial,
                     certificate.fingerprint);
}

}  // namespace

Table::Cell days_cell(const CertificateStatus& certificate) {
  if (certificate.days_left < 0) return {fmt::format("expired {} d ago", -certificate.days_left), Tone::bad};
  const std::string days = fmt::format("{} d", certificate.days_left);
  if (certificate.days_left < kDaysToWorry) return {days + " (soon)", Tone::warn};
  return {days};
}

std::string certificates_text(const std::vector<CertificateInUse>& certificates, const survey::Trust& trust,
                              const Style& style, bool verbose) {
  Table table({"CERTIFICATE", "NODE", "EXPIRES IN", "SERVED", "SERIAL", "ISSUER"});
  std::string below;
  std::map<HostName, std::string> silent;
  for (const CertificateInUse& certificate : certificates) {
    const CertificateStatus& status = certificate.status;
    const bool unread = status.serial.empty();
    table.row({status.name, host_text(status.node),
               unread ? Table::Cell("unknown", Tone::bad) : days_cell(status),
               unread ? Table::Cell("-") : served_cell(certificate),
               or_dash(status.serial.substr(0, kOfSerial)), or_dash(status.issuer)});
    if (const auto why = trust.silent.find(status.node); why != trust.silent.end())
      silent.insert(*why);
    else if (!status.problem.empty())
      below +=
          hanging("  problem: ",
                  one_line(fmt::format("{} on {}: {}", status.name, host_text(status.node), status.problem)),
                  style, Tone::bad);
    else if (verbose)
      below += details(status);
  }
  for (const std::string& why : told_together(silent)) below += hanging("  problem: ", why, style, Tone::bad);
  return table.text(style, 0) + below;
}

}  // namespace kiln::render
