#include "checks/packets/openflow.h"

#include <cstddef>

#include "base/ip.h"
#include "base/text.h"
#include "ovsdb/deadline.h"

namespace kiln::checks {
namespace {

/// See the OpenFlow Switch Specification 1.3, section 7.
enum class MessageType : std::uint8_t {
  hello = 0,
  error = 1,
  echo_request = 2,
  echo_reply = 3,
  experimenter = 4,
  packet_out = 13,
  barrier_request = 20,
  barrier_reply = 21,
};
constexpr std::size_t kOpenFlowVersion = 4, kMessageHeaderSize = 8, kOutputActionSize = 16;
constexpr std::uint32_t kNoBuffer = 0xffffffff, kTablePort = 0xfffffff9;
/// NXT_CT_FLUSH_ZONE, an extension of Open vSwitch.
constexpr std::uint32_t kNicira = 0x2320, kFlushZone = 29;
/// OFPFMFC_UNKNOWN. Open vSwitch sends it for a frame that it drops because it needs too many lookups.
constexpr std::string_view kTranslationError{"\0\5\0\0", 4};

/// The switch closes a connection that has been silent for a minute, unless an echo request is answered.
constexpr std::chrono::seconds kLongestSilence{30};
/// It answers only between two computations, and those take long on a large network.
constexpr std::chrono::minutes kBarrierTimeout{10};

std::string message_of(MessageType type, std::string_view body = "") {
  return to_bytes(kOpenFlowVersion, 1) + to_bytes(std::to_underlying(type), 1) +
         to_bytes(kMessageHeaderSize + body.size(), 2) + to_bytes(0, 4) + std::string(body);
}

}  // namespace

void OpenFlow::add_frame(std::uint32_t in_port, std::string_view frame) {
  const std::string action = to_bytes(kOutputActionSize, 4) + to_bytes(kTablePort, 4) + to_bytes(0, 8);
  output_ += message_of(MessageType::packet_out, to_bytes(kNoBuffer, 4) + to_bytes(in_port, 4) +
                                                     to_bytes(action.size(), 2) + to_bytes(0, 6) + action +
                                                     std::string(frame));
}

void OpenFlow::add_zone_flush(std::uint16_t zone) {
  output_ += message_of(MessageType::experimenter,
                        to_bytes(kNicira, 4) + to_bytes(kFlushZone, 4) + to_bytes(zone, 8));
}

Result<std::string> OpenFlow::receive(const ovsdb::Deadline& deadline) {
  for (;;) {
    if (input_.size() >= kMessageHeaderSize) {
      const std::size_t size =
          (std::size_t{static_cast<unsigned char>(input_[2])} << 8U) | static_cast<unsigned char>(input_[3]);
      if (size < kMessageHeaderSize) return fail(ErrorCode::failed, "the sandbox's switch sent no OpenFlow");
      if (std::string message = input_.substr(0, size); message.size() == size) {
        input_.erase(0, size);
        return message;
      }
    }
    KILN_TRY_ASSIGN(const std::string_view bytes, stream_->read_some(deadline));
    input_ += bytes;
  }
}

Result<> OpenFlow::barrier() {
  const ovsdb::Deadline deadline(kBarrierTimeout);
  if (!stream_ || std::chrono::steady_clock::now() - last_used_ > kLongestSilence) {
    KILN_TRY_ASSIGN(stream_, ovsdb::Stream::connect(socket_, deadline));
    input_.clear();
    output_.insert(0, message_of(MessageType::hello));
  }
  KILN_TRY(stream_->write(std::exchange(output_, {}) + message_of(MessageType::barrier_request), deadline));
  for (;;) {
    KILN_TRY_ASSIGN(const std::string message, receive(deadline));
    const auto type = static_cast<MessageType>(message[1]);
    const std::string_view body = std::string_view(message).substr(kMessageHeaderSize);
    if (type == MessageType::barrier_reply) break;
    if (type == MessageType::echo_request)
      KILN_TRY(stream_->write(message_of(MessageType::echo_reply, body), deadline));
    if (type == MessageType::error && !body.starts_with(kTranslationError))
      return fail(ErrorCode::failed, "the sandbox's switch refused a message with the OpenFlow error " +
                                         hexadecimal(body.substr(0, 4)));
  }
  last_used_ = std::chrono::steady_clock::now();
  return {};
}

}  // namespace kiln::checks
