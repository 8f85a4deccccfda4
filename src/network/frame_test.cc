#include "network/frame.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <tuple>

#include "base/ip.h"
#include "network/translations.h"

namespace kiln::network {

TEST(Frames, a_data_frame_decodes_to_itself_and_a_truncated_one_to_nothing) {
  using enum Frame::Kind;
  for (const bool v6 : {false, true})
    for (const Protocol protocol : {Protocol::tcp, Protocol::udp, Protocol::icmp})
      for (const Frame::Kind kind : {request, reply, data, data_reply, acknowledgement}) {
        if (protocol != Protocol::tcp && kind != request && kind != reply) continue;
        const Frame frame{kind,
                          0x020000000001,
                          0x020000000002,
                          v6 ? 100 : 0,
                          *Ip::parse(v6 ? "fd00::1" : "10.0.0.1"),
                          *Ip::parse(v6 ? "fd00::2" : "10.0.0.2"),
                          protocol,
                          40000,
                          protocol == Protocol::icmp ? 40000 : 443,
                          0xfffe};
        const auto fields = [](const Frame& of) {
          return std::tie(of.kind, of.source_mac, of.destination_mac, of.vlan, of.source, of.destination,
                          of.protocol, of.source_port, of.destination_port, of.id);
        };
        const std::string bytes = encode(frame);
        EXPECT_TRUE(fields(decode(bytes).value_or(Frame{})) == fields(frame)) << to_string(protocol);
        for (std::size_t size = 0; size < (v6 ? 66 : 42); ++size)
          EXPECT_FALSE(decode(bytes.substr(0, size))) << size;
      }
}

TEST(Frames, a_packet_has_the_size_that_is_asked_for) {
  for (const char* const address : {"10.0.0.1", "fd00::1"})
    for (const Protocol protocol : {Protocol::tcp, Protocol::udp, Protocol::icmp}) {
      const std::string bytes =
          encode({.kind = protocol == Protocol::tcp ? Frame::Kind::data : Frame::Kind::request,
                  .source = *Ip::parse(address),
                  .destination = *Ip::parse(address),
                  .protocol = protocol,
                  .source_port = 40000,
                  .destination_port = 443,
                  .id = 1,
                  .size = 1500});
      EXPECT_EQ(bytes.size(), 1514U);
      EXPECT_EQ(decode(bytes).value_or(Frame{}).size, 1500);
    }
}

TEST(Frames, a_neighbour_solicitation_goes_to_the_solicited_node_group) {
  const auto frame = decode(
      encode({Frame::Kind::solicitation, 2, 0, 0, *Ip::parse("fd00::1"), *Ip::parse("fd00::ab:cdef")}));
  ASSERT_TRUE(frame);
  EXPECT_EQ(mac_text(frame->destination_mac), "33:33:ff:ab:cd:ef");
  EXPECT_EQ(frame->destination.text(), "fd00::ab:cdef");
}

}  // namespace kiln::network
