#include "checks/frame.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>

#include "base/ip.h"
#include "checks/probe.h"

namespace kiln::checks {

TEST(Frames, a_data_frame_decodes_to_itself_and_a_truncated_one_to_nothing) {
  for (const bool v6 : {false, true})
    for (const Protocol protocol : {Protocol::tcp, Protocol::udp, Protocol::icmp})
      for (const Frame::Kind kind : {Frame::Kind::request, Frame::Kind::reply}) {
        const Frame frame{kind,
                          0x020000000001,
                          0x020000000002,
                          v6 ? 100 : 0,
                          *Ip::parse(v6 ? "fd00::1" : "10.0.0.1"),
                          *Ip::parse(v6 ? "fd00::2" : "10.0.0.2"),
                          protocol,
                          40000,
                          protocol == Protocol::icmp ? 40000 : 443,
                          0xfffffffe};
        const std::string bytes = encode(frame);
        EXPECT_TRUE(decode(bytes) == frame) << to_string(protocol);
        for (std::size_t size = 0; size < bytes.size() - 6; ++size)
          EXPECT_FALSE(decode(bytes.substr(0, size))) << size;
      }
}

TEST(Frames, a_neighbour_solicitation_goes_to_the_solicited_node_group) {
  const auto frame = decode(
      encode({Frame::Kind::solicitation, 2, 0, 0, *Ip::parse("fd00::1"), *Ip::parse("fd00::ab:cdef")}));
  ASSERT_TRUE(frame);
  EXPECT_EQ(mac_text(frame->destination_mac), "33:33:ff:ab:cd:ef");
  EXPECT_EQ(frame->destination.text(), "fd00::ab:cdef");
}

}  // namespace kiln::checks
