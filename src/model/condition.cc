#include "model/condition.h"

#include "base/text.h"

namespace kiln {

std::string describe(const Condition& condition) {
  struct Text {
    std::string operator()(const DatabaseConnected& wait) const {
      return std::string(schema_name(wait.database)) + " connected and caught up";
    }
    std::string operator()(const MemberGone& wait) const {
      return std::string(schema_name(wait.database)) + " no longer lists " + wait.address;
    }
    std::string operator()(const MemberFollows& wait) const {
      return std::string(schema_name(wait.database)) + " led by another member";
    }
    std::string operator()(const NorthdActive& wait) const {
      return "ovn-northd active on " + join(wait.hosts, " or ");
    }
    std::string operator()(const ChassisGone& wait) const {
      return "chassis " + wait.chassis + " not in OVN_Southbound";
    }
    std::string operator()(const Rebooted&) const { return "rebooted"; }
    std::string operator()(const ElectionTimer& wait) const {
      return std::string(schema_name(wait.database)) + " has an election timer of " +
             std::to_string(wait.ms) + " ms";
    }
    std::string operator()(const UnitActive& wait) const { return wait.unit + " active"; }
    std::string operator()(const LinkPresent& wait) const { return "link " + wait.link + " present"; }
    std::string operator()(const LinkGone& wait) const { return "link " + wait.link + " gone"; }
    std::string operator()(const ChassisRegistered& wait) const {
      return "chassis " + wait.chassis + " registered in OVN_Southbound with encap " +
             join(wait.encap_ips, ", ");
    }
    std::string operator()(const NorthdRunning&) const { return "ovn-northd active or standby"; }
    std::string operator()(const ControllerConnected&) const {
      return "ovn-controller connected to the southbound database";
    }
    std::string operator()(const CertificateServed& wait) const {
      return "certificate of " + wait.common_name + " served at " + wait.address + ':' +
             std::to_string(wait.port);
    }
    std::string operator()(const PortUp& wait) const { return "logical switch port " + wait.port + " up"; }
    std::string operator()(const QuorumKept& wait) const {
      if (!wait.gone.empty())
        return std::string(schema_name(wait.database)) + " no longer lists server " + wait.gone.substr(0, 4);
      std::string text = std::string(schema_name(wait.database)) + " has all its members connected";
      if (!wait.but.empty()) text += " except " + join(wait.but, " and ");
      if (!wait.silent.empty()) text += ", and " + wait.silent + " is unreachable";
      return text;
    }
    std::string operator()(const NoDatabase& wait) const {
      return "no " + std::string(schema_name(wait.database)) + " on any other host";
    }
    std::string operator()(const BgpEstablished& wait) const {
      return "a BGP session of " + wait.daemon + " is established";
    }
    std::string operator()(const HandshakeSucceeds& wait) const {
      return "a TLS connection of " + wait.holder + " to " + wait.address + " port " +
             std::to_string(wait.port) + " succeeds";
    }
    std::string operator()(const PortRequested& wait) const {
      return "port " + wait.port + " is requested on " + wait.chassis;
    }
    std::string operator()(const PortBound& wait) const {
      return "port " + wait.port + (wait.main ? " has its main binding" : " is bound");
    }
    std::string operator()(const RelayConnected&) const { return "the relay serves OVN_Southbound"; }
    std::string operator()(const ProviderAnswers&) const { return "the network provider answers"; }
    std::string operator()(const GatewayWorks&) const { return "the node can carry its gateways"; }
    std::string operator()(const BfdDown& wait) const {
      return "the BFD sessions of " + join(wait.ports, ", ") + " are down";
    }
    std::string operator()(const ChassisFollow&) const { return "the chassis follow the database"; }
    std::string operator()(const NorthdWrote& wait) const {
      return "ovn-northd has written to " + std::string(schema_name(wait.database));
    }
    std::string operator()(const ClientAccepts& wait) const {
      return wait.daemon + " accepts " + std::string(schema_name(wait.database));
    }
    std::string operator()(const LinkOpened& wait) const {
      return "link " + wait.link + (wait.open ? " opened" : " closed") + " by Open vSwitch";
    }
    std::string operator()(const AddressLeased& wait) const {
      return wait.network_namespace + " has leased " + wait.address;
    }
    std::string operator()(const PackagesFree&) const { return "the dpkg lock is free"; }
    std::string operator()(const MayUpgrade& wait) const {
      return "the upgrade to OVN " + wait.release + " is allowed";
    }
    std::string operator()(const MembersUnderstand& wait) const {
      return "every node supports schema " + wait.schema + " of " + std::string(schema_name(wait.database));
    }
    std::string operator()(const SchemaServed& wait) const {
      return std::string(schema_name(wait.database)) + " has schema " + wait.schema;
    }
    std::string operator()(const PortsReached& wait) const { return "ports of " + wait.node + " open"; }
    std::string operator()(const PingAnswered& wait) const {
      return "ping from " + wait.network_namespace + " to " + wait.target + " answered";
    }
  };
  return std::visit(Text{}, condition);
}

}  // namespace kiln
