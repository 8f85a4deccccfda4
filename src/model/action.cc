#include "model/action.h"

#include "base/text.h"
#include "pki/anchor.h"

namespace kiln {

std::string_view to_string(UnitVerb verb) {
  switch (verb) {
    case UnitVerb::start:
      return "start";
    case UnitVerb::stop:
      return "stop";
    case UnitVerb::restart:
      return "restart";
    case UnitVerb::enable:
      return "enable";
    case UnitVerb::disable:
      return "disable";
    case UnitVerb::mask:
      return "mask";
    case UnitVerb::unmask:
      return "unmask";
    case UnitVerb::reset_failed:
      return "reset-failed";
    case UnitVerb::reload:
      return "reload";
  }
  return "unknown";
}

std::string describe(const Action& action) {
  struct Text {
    std::string operator()(const WriteFile& act) const { return "write " + act.path; }
    std::string operator()(const CopyFile& act) const { return "copy " + act.from + " to " + act.path; }
    std::string operator()(const IndexPackages& act) const {
      return "index the packages in " + act.folder + " for apt";
    }
    std::string operator()(const RemoveFile& act) const { return "remove " + act.path; }
    std::string operator()(const RemoveAddress& act) const {
      return "remove " + act.address + " from " + act.link;
    }
    std::string operator()(const StopChassis&) const {
      return "stop ovn-controller.service and delete its flows";
    }
    std::string operator()(const AnnounceMacs& act) const {
      return "announce " + count_of(act.macs.size(), "MAC address", "MAC addresses") + " on " + act.bridge;
    }
    std::string operator()(const UnitAction& act) const {
      return std::string(to_string(act.verb)) + ' ' + act.unit;
    }
    std::string operator()(const DaemonReload&) const { return "systemctl daemon-reload"; }
    std::string operator()(const InstallPackages& act) const { return "install " + join(act.packages, " "); }
    std::string operator()(const CreateAuthority& act) const {
      return "create certificate authority " + act.name;
    }
    std::string operator()(const WriteTrust& act) const { return "write the CA certificate to " + act.path; }
    std::string operator()(const IssueCertificate& act) const {
      return "issue certificate " + act.shape.common_name + " (" + act.shape.organizational_unit + ") in " +
             act.directory;
    }
    std::string operator()(const CreateDatabase& act) const {
      return "create " + std::string(schema_name(act.database)) + " at " + act.local_address;
    }
    std::string operator()(const AdoptDatabase& act) const {
      return "create " + std::string(schema_name(act.database)) + " at " + act.local_address +
             ", with the rows of the existing standalone database";
    }
    std::string operator()(const ArmGuard& act) const {
      return "arm a guard that rolls this step back after " + std::to_string(act.within_s) + " s";
    }
    std::string operator()(const GuardRows& act) const {
      return "save the rows of " + join(act.bridges, " and ") + " for the rollback";
    }
    std::string operator()(const AwaitSwitch&) const { return "wait for Open vSwitch"; }
    std::string operator()(const RemoveLink& act) const { return "delete the link " + act.link; }
    std::string operator()(const DisarmGuard&) const {
      return "cancel the rollback timer over a new connection";
    }
    std::string operator()(const RollBack&) const { return "roll the step back"; }
    std::string operator()(const RenewAuthority&) const { return "renew the CA certificate"; }
    std::string operator()(const SetMode& act) const { return "set owner and mode of " + act.path; }
    std::string operator()(const LinkCertificate& act) const {
      return "link " + act.directory + " to " + act.certificate;
    }
    std::string operator()(const LoadPolicy& act) const { return "reload " + act.path + " in firewalld"; }
    std::string operator()(const SetSystemUser& act) const {
      return (act.exists ? "create user " : "delete user ") + act.name;
    }
    std::string operator()(const WriteSecret& act) const { return "write " + act.path; }
    std::string operator()(const RemoveProviderFiles&) const {
      return "delete the files of the network provider";
    }
    std::string operator()(const LinkFile& act) const {
      return act.target.empty() ? "delete the link " + act.path : "link " + act.path + " to " + act.target;
    }
    std::string operator()(const SetIncusOption& act) const {
      return "set " + act.key + " of Incus to " + act.value;
    }
    std::string operator()(const RestartClient& act) const {
      return "restart " + join(act.units, ", ") + " if running";
    }
    std::string operator()(const ConfigureBgp& act) const { return "configure " + act.daemon; }
    std::string operator()(const ReleaseBgp& act) const {
      return "restore the previous configuration of " + act.daemon;
    }
    std::string operator()(const RemoveKept&) const { return "remove the archived databases"; }
    std::string operator()(const JoinDatabase& act) const {
      return "join " + std::string(schema_name(act.database)) + " as " + act.local_address;
    }
    std::string operator()(const LeaveDatabase& act) const {
      return "leave " + std::string(schema_name(act.database));
    }
    std::string operator()(const RetireDatabase& act) const {
      return "move " + std::string(file_path(act.database)) + " to an archive directory";
    }
    std::string operator()(const RecreateDatabase& act) const {
      return "recreate " + std::string(schema_name(act.database)) + " at " + act.local_address +
             " with the rows of cluster " + act.cluster_id;
    }
    std::string operator()(const KickMember& act) const {
      return "kick server " + act.server_id + " of " + std::string(schema_name(act.database));
    }
    std::string operator()(const HandOver& act) const {
      return "hand over the leadership of " + std::string(schema_name(act.database));
    }
    std::string operator()(const Reboot&) const { return "systemctl reboot"; }
    std::string operator()(const ConvertDatabase& act) const {
      return "convert " + std::string(schema_name(act.database)) + " to schema " + act.schema;
    }
    std::string operator()(const RemoveCertificate& act) const { return "remove " + act.directory; }
    std::string operator()(const Transact& act) const {
      return "transact " + count_of(act.transaction.size(), "operation", "operations") + " in " +
             std::string(schema_name(act.database));
    }
    std::string operator()(const Appctl& act) const {
      return "appctl " + act.target + ' ' + join(act.arguments, " ");
    }
  };
  return std::visit(Text{}, action);
}

Result<std::string> WriteTrust::content(const std::string& authority) const {
  const std::string all = pki::normalised(pki::bundle(authority, also));
  return without_chassis ? pki::without_chassis(all) : all;
}

}  // namespace kiln
