#include "base/address_pool.h"

#include <iterator>
#include <optional>

#include "base/ip.h"

namespace kiln {

std::optional<IpRange> IpRange::parse(const std::string& word) {
  const std::size_t dots = word.find("..");
  const std::optional<Ip> first = Ip::parse(word.substr(0, dots));
  const std::optional<Ip> last = dots == std::string::npos ? first : Ip::parse(word.substr(dots + 2));
  if (!first || !last) return std::nullopt;
  return IpRange{*first, *last};
}

IpRange IpRange::hosts_of(const Prefix& network) {
  const bool v6 = network.address.v6;
  const int host_bits = network.address.width() - network.length;
  const Number first = network.network().address.value;
  const Number last = first | low_bits(host_bits);
  if (host_bits < 2) return {{v6, first}, {v6, last}};
  return {{v6, first + 1}, {v6, v6 ? last : last - 1}};
}

AddressPool::AddressPool(const std::vector<Ip>& used) {
  auto run = runs_.end();
  for (const Ip& ip : used)
    if (run != runs_.end() && run->first.v6 == ip.v6 && ip.value - run->second <= 1)
      run->second = ip.value;
    else
      run = runs_.emplace_hint(runs_.end(), ip, ip.value);
}

AddressPool::Runs::const_iterator AddressPool::run_with(const Ip& ip) const {
  const auto after = runs_.upper_bound(ip);
  if (after == runs_.begin()) return runs_.end();
  const auto run = std::prev(after);
  return run->first.v6 == ip.v6 && ip.value <= run->second ? run : runs_.end();
}

bool AddressPool::is_free(const Ip& ip) const {
  return run_with(ip) == runs_.end();
}

bool AddressPool::reserve(const Ip& ip) {
  if (!is_free(ip)) return false;
  Number last = ip.value;
  if (const auto next = runs_.find({ip.v6, ip.value + 1}); next != runs_.end() && ip < next->first) {
    last = next->second;
    runs_.erase(next);
  }
  const auto previous = ip.value == 0 ? runs_.end() : run_with({ip.v6, ip.value - 1});
  runs_[previous == runs_.end() ? ip : previous->first] = last;
  return true;
}

std::optional<Ip> AddressPool::lowest_free(const IpRange& range) const {
  const auto run = run_with(range.first);
  if (run == runs_.end()) return range.first;
  if (run->second >= range.last.value) return std::nullopt;
  return Ip{range.first.v6, run->second + 1};
}

std::optional<Ip> AddressPool::highest_free(const IpRange& range) const {
  const auto run = run_with(range.last);
  if (run == runs_.end()) return range.last;
  if (run->first <= range.first) return std::nullopt;
  return Ip{range.last.v6, run->first.value - 1};
}

std::optional<Ip> AddressPool::allocate(const IpRange& range, Number offset) {
  const Number span = range.last.value - range.first.value;
  const Ip start{range.first.v6, range.first.value + (offset <= span ? offset : offset % (span + 1))};
  std::optional<Ip> found = lowest_free({start, range.last});
  if (!found) found = lowest_free(range);
  if (found) reserve(*found);
  return found;
}

Ip eui64_address(const Prefix& network, Mac mac) {
  const Mac identifier = ((mac >> 24U) ^ 0x020000U) << 40U | Mac{0xfffe} << 24U | (mac & 0xffffffU);
  return {true, network.network().address.value | identifier};
}

}  // namespace kiln
