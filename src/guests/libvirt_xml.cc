#include "guests/libvirt_xml.h"

#include <pugixml.hpp>
#include <sstream>
#include <string_view>

namespace kiln::guests {
namespace {

void set_attribute(pugi::xml_node element, const char* name, const std::string& value) {
  pugi::xml_attribute attribute = element.attribute(name);
  if (attribute.empty()) attribute = element.append_attribute(name);
  attribute.set_value(value.c_str());
}

void connect_to_bridge(pugi::xml_node interface, const std::string& port) {
  set_attribute(interface, "type", "bridge");
  for (const char* name : {"source", "virtualport"})
    while (!interface.child(name).empty()) interface.remove_child(name);
  set_attribute(interface.append_child("source"), "bridge", "br-int");
  pugi::xml_node virtual_port = interface.append_child("virtualport");
  set_attribute(virtual_port, "type", "openvswitch");
  set_attribute(virtual_port.append_child("parameters"), "interfaceid", port);
}

std::string xml_text(const pugi::xml_document& document) {
  std::ostringstream text;
  document.save(text, "  ", pugi::format_indent | pugi::format_no_declaration, pugi::encoding_utf8);
  return text.str();
}

}  // namespace

Result<std::string> connect_interface(const std::string& xml, const std::string& port) {
  pugi::xml_document document;
  if (const pugi::xml_parse_result parsed =
          document.load_buffer(xml.data(), xml.size(), pugi::parse_default | pugi::parse_comments);
      !parsed)
    return fail(ErrorCode::malformed, "the XML is not valid at byte " + std::to_string(parsed.offset) + ": " +
                                          parsed.description());
  if (std::string_view(document.document_element().name()) != "interface") return xml;
  connect_to_bridge(document.document_element(), port);
  return xml_text(document);
}

std::string interface_xml(const VirtualInterface& interface) {
  pugi::xml_document document;
  pugi::xml_node element = document.append_child("interface");
  if (!interface.mac.empty()) set_attribute(element.append_child("mac"), "address", interface.mac);
  if (interface.tap.empty()) {
    connect_to_bridge(element, interface.port);
  } else {
    set_attribute(element, "type", "ethernet");
    set_attribute(element.append_child("target"), "dev", interface.tap);
  }
  set_attribute(element.append_child("model"), "type", "virtio");
  if (!interface.offloads) {
    const pugi::xml_node host = element.append_child("driver").append_child("host");
    for (const char* offload : {"csum", "gso", "tso4", "tso6", "ecn", "ufo"})
      set_attribute(host, offload, "off");
  }
  if (interface.mtu != 0) set_attribute(element.append_child("mtu"), "size", std::to_string(interface.mtu));
  return xml_text(document);
}

}  // namespace kiln::guests
