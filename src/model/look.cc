#include "model/look.h"

#include "base/text.h"

namespace kiln {

// Here and not in the header: the comparison of a variant is long to compile.
bool Probe::operator==(const Probe&) const = default;
std::strong_ordering Probe::operator<=>(const Probe&) const = default;

std::string describe(const Look& look) {
  struct Text {
    std::string operator()(const FileLook& at) const { return "file " + at.path; }
    std::string operator()(const UnitLook& at) const { return "unit " + at.unit; }
    std::string operator()(const PackageLook& at) const { return "package " + at.package; }
    std::string operator()(const HostLook&) const { return "host"; }
    std::string operator()(const CardLook&) const { return "card"; }
    std::string operator()(const DatabaseFileLook& at) const {
      return "file " + std::string(file_path(at.database));
    }
    std::string operator()(const DatabaseLogLook& at) const {
      return "log in " + std::string(file_path(at.database));
    }
    std::string operator()(const DatabaseCheckLook& at) const {
      return "check of " + std::string(file_path(at.database));
    }
    std::string operator()(const DatabaseLook& at) const {
      return "server of " + std::string(schema_name(at.database));
    }
    std::string operator()(const RowsLook& at) const {
      return "table " + at.table + " of " + std::string(schema_name(at.database));
    }
    std::string operator()(const RaftLook& at) const {
      return "cluster/status of " + std::string(schema_name(at.database));
    }
    std::string operator()(const AppctlLook& at) const { return at.target + ' ' + at.command; }
    std::string operator()(const NamespaceLook& at) const { return "network namespace " + at.name; }
    std::string operator()(const ServedCertificateLook& at) const {
      return "certificate served at " + at.address + ':' + std::to_string(at.port);
    }
    std::string operator()(const PingLook& at) const {
      return "ping from " + at.network_namespace + " to " + at.target;
    }
    std::string operator()(const ListenersLook&) const { return "listening TCP sockets"; }
    std::string operator()(const FlowsLook& at) const { return "flows of " + at.bridge; }
    std::string operator()(const PackagesLockLook&) const { return "the dpkg lock"; }
    std::string operator()(const PortsLook& at) const { return "TCP ports at " + at.address; }
    std::string operator()(const UpgradeLook&) const { return "available package upgrades"; }
    std::string operator()(const ModesLook&) const { return "file permissions"; }
    std::string operator()(const FolderLook& at) const { return "directory " + at.path; }
    std::string operator()(const DigestsLook& at) const { return "the files in " + join(at.paths, ", "); }
    std::string operator()(const RoleLook& at) const { return "the RBAC role at " + at.address; }
    std::string operator()(const FirewalldLook&) const { return "firewalld"; }
    std::string operator()(const WrongKeysLook&) const { return "certificate keys"; }
    std::string operator()(const VrfLook& at) const { return "routing table " + std::to_string(at.table); }
    std::string operator()(const BgpLook& at) const { return "BGP sessions of " + at.daemon; }
    std::string operator()(const StaleClientLook& at) const {
      return "the database connection of " + at.daemon;
    }
    std::string operator()(const RelayLook&) const { return "the southbound relay"; }
    std::string operator()(const ProviderLook&) const { return "the network provider"; }
    std::string operator()(const IncusLook&) const { return "the OVN settings of Incus"; }
    std::string operator()(const ProgramLook&) const { return "the files of this program"; }
    std::string operator()(const TrialLook& at) const { return "the test `" + at.name + '`'; }
    std::string operator()(const SecretLook&) const { return "a secret"; }
    std::string operator()(const HandshakeLook& at) const {
      return "TLS connection of " + at.holder + " to " + at.address + " port " + std::to_string(at.port);
    }
    std::string operator()(const OtherSoftwareLook&) const { return "the settings of other software"; }
    std::string operator()(const FirewallLook&) const { return "the firewall"; }
    std::string operator()(const UnattendedLook&) const {
      return "packages that unattended-upgrades may change";
    }
    std::string operator()(const ReleaseLook&) const { return "OVN release"; }
    std::string operator()(const LogLook& at) const { return "log of " + at.daemon; }
  };
  return std::visit(Text{}, look);
}

}  // namespace kiln
