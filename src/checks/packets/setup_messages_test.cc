#include "checks/packets/setup_messages.h"
#include "network/field_reader.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

namespace kiln::checks {
namespace {

std::string dhcp_offer_with(const std::string& options) {
  return std::string(16, '\0') + to_bytes(0x0a00010b, 4) + std::string(216, '\0') + to_bytes(0x63825363, 4) +
         to_bytes(0x350102, 3) + options + to_bytes(0xff, 1);
}

TEST(SetupMessages, an_offer_gives_the_address_the_gateway_and_the_mtu) {
  const std::string message = dhcp_offer_with(to_bytes(0x03040a000101, 6) + to_bytes(0x1a0205a2, 4));
  const Offer offer = read_offer(Exchange::dhcp, message).value_or(Offer{});
  EXPECT_EQ(offer.address, Ip::parse("10.0.1.11"));
  EXPECT_EQ(offer.gateway, Ip::parse("10.0.1.1"));
  EXPECT_EQ(offer.mtu, 1442);
  for (std::size_t size = 0; size < message.size(); ++size)
    EXPECT_FALSE(read_offer(Exchange::dhcp, message.substr(0, size))) << size;
}

TEST(SetupMessages, classless_routes_replace_the_router) {
  const auto gateway_with = [](const std::string& routes) {
    const std::string options = to_bytes(0x03040a000101, 6) + to_bytes(121, 1) + to_bytes(routes.size(), 1);
    return read_offer(Exchange::dhcp, dhcp_offer_with(options + routes))
        .value_or(Offer{.gateway = Ip{}})
        .gateway;
  };
  const std::string private_route = to_bytes(0x080a0a000102, 6);
  EXPECT_FALSE(gateway_with(private_route));
  EXPECT_EQ(gateway_with(private_route + to_bytes(0x000a000103, 5)), Ip::parse("10.0.1.3"));
}

TEST(SetupMessages, a_dns_answer_gives_its_addresses_and_a_truncated_one_none) {
  Frame frame{.id = 7};
  write_setup_message(
      {.from = {}, .to = {}, .service = {}, .exchange = Exchange::dns_a, .name = "db.internal"}, 0, frame);
  std::string answer = empty_dns_answer(frame.payload);
  EXPECT_TRUE(read_dns_answer(answer).empty());
  answer.at(7) = 1;
  answer += to_bytes(0xc00c00010001, 6) + to_bytes(60, 4) + to_bytes(0x00040a000215, 6);
  EXPECT_EQ(read_dns_answer(answer), (std::vector<Ip>{{false, 0x0a000215}}));
  for (std::size_t size = 0; size < answer.size(); ++size)
    EXPECT_TRUE(read_dns_answer(answer.substr(0, size)).empty()) << size;
}

}  // namespace
}  // namespace kiln::checks
