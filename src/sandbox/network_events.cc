#include "sandbox/network_events.h"

#include <linux/filter.h>
#include <linux/netlink.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <thread>

namespace kiln::sandbox {
namespace {

constexpr sock_filter load_word(std::size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
}

constexpr sock_filter load_int_argument(std::size_t index) {
  constexpr std::size_t kLowWord = std::endian::native == std::endian::big ? sizeof(std::uint32_t) : 0;
  return load_word(offsetof(seccomp_data, args) + index * sizeof(std::uint64_t) + kLowWord);
}

constexpr sock_filter skip_unless(std::uint32_t value, std::uint8_t instructions) {
  return {BPF_JMP | BPF_JEQ | BPF_K, 0, instructions, value};
}

/// Makes joining a netlink group succeed without effect, for this thread and the processes that it starts.
void ignore_netlink_subscriptions() {
  std::array filter{
      load_word(offsetof(seccomp_data, nr)),
      skip_unless(SYS_setsockopt, 5),
      load_int_argument(1),
      skip_unless(SOL_NETLINK, 3),
      load_int_argument(2),
      skip_unless(NETLINK_ADD_MEMBERSHIP, 1),
      sock_filter{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO},  // with the error number 0
      sock_filter{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW},
  };
  const sock_fprog program{filter.size(), filter.data()};
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0)
    ::prctl(PR_SET_SECCOMP, long{SECCOMP_MODE_FILTER}, &program);
}

}  // namespace

void without_network_events(const std::function<void()>& start) {
  // A filter cannot be removed, so it gets a thread of its own.
  std::thread([&] {
    ignore_netlink_subscriptions();
    start();
  }).join();
}

}  // namespace kiln::sandbox
