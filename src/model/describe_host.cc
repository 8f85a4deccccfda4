#include "model/describe_host.h"

#include "model/field.h"

namespace kiln {

const Field& controller_options_field() {
  static const Field kField{
      .name = "controller-options",
      .doc =
          "Options of ovn-controller, with the key names of Open_vSwitch external_ids "
          "(ovn-controller(8)). Keys set by other tools are kept. A node's table replaces the one in "
          "[defaults.node].",
      .example = "{ ovn-monitor-all = \"true\", ovn-cms-options = \"enable-chassis-as-gw\" }",
      .keys = {{.name = "ovn-enable-lflow-cache", .choices = {"true", "false"}},
               {.name = "ovn-encap-csum", .choices = {"true", "false"}},
               {.name = "ovn-encap-df_default", .choices = {"true", "false"}},
               {.name = "ovn-is-interconn", .choices = {"true", "false"}},
               {.name = "ovn-match-northd-version", .choices = {"true", "false"}},
               {.name = "ovn-monitor-all", .choices = {"true", "false"}}},
      .other_keys = {"arp-nd-max-timeout-sec", "garp-max-timeout-sec", "ovn-bridge-remote-probe-interval",
                     "ovn-chassis-mac-mappings", "ovn-cms-options", "ovn-encap-tos", "ovn-limit-lflow-cache",
                     "ovn-memlimit-lflow-cache-kb", "ovn-ofctrl-wait-before-clear",
                     "ovn-openflow-probe-interval", "ovn-transport-zones", "ovn-trim-limit-lflow-cache",
                     "ovn-trim-timeout-ms", "ovn-trim-wmark-perc-lflow-cache"}};
  return kField;
}

}  // namespace kiln
