#include "serve/writer.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "resources/nb/api_sequence.h"

namespace kiln::serve {
namespace {

constexpr std::size_t kMostUnderWay = 16;
constexpr Duration kPause{100};
constexpr Duration kLongestTurn{5000};
namespace sequence = resources::api_sequence;

Duration time_for(const Write& write) {
  return std::max(write.deadline.left(), Duration{2000});
}

Refusal lost_database(const Write& write) {
  return write.in_doubt.empty()
             ? database_unavailable()
             : database_unavailable("was lost during the request, which may have been carried out");
}

/// True if the transaction has created an object. Its id is random, so no other has.
bool has_created_object(const ovsdb::Transaction& transaction, const Store& store) {
  constexpr unsigned kRandomVersion = 4;
  return std::ranges::any_of(transaction, [&](const ovsdb::Operation& operation) {
    const auto* insert = std::get_if<ovsdb::Insert>(&operation);
    return insert != nullptr && insert->uuid->bytes[6] >> 4U == kRandomVersion &&
           store.find(insert->table, *insert->uuid) != nullptr;
  });
}

/// True if the transaction deletes rows, and they are gone.
bool has_deleted_rows(const ovsdb::Transaction& transaction, const Store& store) {
  bool deletes = false;
  for (const ovsdb::Operation& operation : transaction) {
    if (std::holds_alternative<ovsdb::Insert>(operation)) return false;
    const auto* deletion = std::get_if<ovsdb::Delete>(&operation);
    if (deletion != nullptr &&
        store.find(deletion->table, *deletion->where.front().value.as_uuid()) != nullptr)
      return false;
    deletes = deletes || deletion != nullptr;
  }
  return deletes;
}

/// For a transaction whose reply was lost. If this cannot tell, the request is safe to repeat.
bool was_committed(const Answer& answer, const Store& store) {
  return has_created_object(answer.transaction, store) ||
         (answer.response.status == 204 && has_deleted_rows(answer.transaction, store));
}

}  // namespace

Work guarded(Work work) {
  return [work = std::move(work)](Draft draft) -> Outcome<Answer> {
    try {
      return work(std::move(draft));
    } catch (const std::exception& error) {
      return defect(error.what());
    }
  };
}

Refusal database_unavailable(const std::string& why) {
  return refuse(503, "ServiceUnavailable", "The northbound database " + why + '.');
}

Writer::Writer(ovsdb::Replica& replica, Store& store, const std::atomic<bool>& is_connected)
    : replica_(replica),
      store_(store),
      is_connected_(is_connected),
      name_(hexadecimal(SystemRandom().bytes(8))) {}

std::string Writer::sequence_value(const char* key) const {
  return ovsdb::column(store_.columns_of(catalog::dns(), sequence::row_uuid()), "external_ids")
      .at(key)
      .value_or("");
}

bool Writer::another_server_waits() const {
  const std::string waiting = sequence_value(sequence::kWaitingKey);
  return !waiting.empty() && !waiting.starts_with(name_);
}

bool Writer::another_server_is_busy() {
  const Instant now = std::chrono::steady_clock::now();
  if (std::string mark = sequence_value(sequence::kMarkKey); mark != seen_mark_) {
    if (!mark.starts_with(name_)) other_write_ = now;
    seen_mark_ = std::move(mark);
  }
  return now < other_write_ + 10 * kPause;
}

/// A busy server would win every race. The request, "NAME MILLISECONDS", is deleted by the next write of a
/// server that has seen it.
void Writer::ask_for_turn(Duration needed) {
  ovsdb::Transaction request{sequence::ask_for_turn(name_, 2 * needed + kPause)};
  if (const Result<std::string> id = replica_.start_transaction(request))
    static_cast<void>(replica_.finish_transaction(*id, request, kDatabaseTimeout));
}

void Writer::give_way() {
  const std::string wish = sequence_value(sequence::kWaitingKey);
  const Duration asked{number_in<int>(wish.substr(wish.find(' ') + 1)).value_or(0)};
  const ovsdb::Deadline deadline(std::min(asked, kLongestTurn));
  while (another_server_waits() && deadline.left() > Duration{0})
    if (!replica_.follow_briefly(deadline.left())) return;
}

void Writer::catch_up() {
  const Instant now = std::chrono::steady_clock::now();
  if (replica_.catch_up()) confirmed_ = now;
}

void Writer::expire() {
  for (Write& write : std::exchange(waiting_, {}))
    if (write.deadline.left() > Duration{0})
      waiting_.push_back(std::move(write));
    else
      write.done(lost_database(write));
}

bool Writer::may_send(const Write& write) const {
  if (!is_connected_) return false;
  return sent_.empty() || (!write.runs_alone && sent_.back().answer.new_port &&
                           sent_.size() < kMostUnderWay && !another_server_waits());
}

void Writer::step() {
  while (!waiting_.empty() && may_send(waiting_.front())) {
    Write write = std::move(waiting_.front());
    waiting_.pop_front();
    start(std::move(write));
  }
  // The server works on the other half meanwhile. Both sides are faster with batches than in lockstep.
  std::vector<std::pair<Sent, Result<>>> answered;
  for (std::size_t left = (sent_.size() + 1) / 2; left > 0; --left) {
    Sent& oldest = sent_.front();
    Result<> committed =
        oldest.id ? replica_.finish_transaction(*oldest.id, oldest.answer.transaction, time_for(oldest.write))
                  : std::unexpected(oldest.id.error());
    if (oldest.id && is_connected_) confirmed_ = std::max(confirmed_, oldest.time);
    answered.emplace_back(std::move(oldest), std::move(committed));
    sent_.pop_front();
  }
  // The database sends a change to all its clients before it answers a later request.
  if (std::ranges::any_of(answered, [](const auto& one) { return one.second.has_value(); }))
    if (const Instant now = std::chrono::steady_clock::now(); now > std::exchange(own_write_, now) + kPause)
      static_cast<void>(replica_.catch_up());
  if (sent_.empty()) store_.forget_expected();
  for (auto& [sent, committed] : answered) finish(std::move(sent), committed);
}

void Writer::start(Write write) {
  if (sent_.empty() && write.lost_races >= (write.took > Duration{5} ? 1 : 2)) ask_for_turn(write.took);
  if (sent_.empty()) give_way();
  if (!is_connected_) return waiting_.push_front(std::move(write));
  for (Answer& earlier : write.in_doubt)
    if (was_committed(earlier, store_)) return write.done(std::move(earlier.response));
  std::vector<const PendingPort*> pending;
  for (const Sent& sent : sent_)
    if (sent.answer.new_port) pending.push_back(&*sent.answer.new_port);
  const Instant began = std::chrono::steady_clock::now();
  Outcome<Answer> answer = write.work(Draft(store_, std::move(pending)));
  write.took = std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began);
  if (!sent_.empty() && (!answer || !answer->new_port)) {
    write.runs_alone = true;
    return waiting_.push_front(std::move(write));
  }
  if (answer && !answer->transaction.empty()) return send(std::move(write), std::move(*answer));
  // The first attempt may be what makes the second fail.
  if (!answer && !write.in_doubt.empty()) return write.done(lost_database(write));
  if (confirmed_ >= write.arrived)
    return write.done(answer ? Outcome<Response>(std::move(answer->response)) : Refusal(answer.error()));
  // No guard has confirmed these rows, and another server may have changed them a moment ago.
  catch_up();
  waiting_.push_front(std::move(write));
}

void Writer::expect(PendingPort& port, const ovsdb::Transaction& transaction) {
  for (const ovsdb::Operation& operation : transaction)
    if (const auto* insert = std::get_if<ovsdb::Insert>(&operation);
        insert != nullptr && insert->table == catalog::logical_switch_port().table)
      return store_.expect_port(insert->uuid.value_or(Uuid{}),
                                ovsdb::column(insert->row, "external_ids").at(kRecordKey).value_or(""),
                                std::move(port.doc));
}

void Writer::send(Write write, Answer answer) {
  std::string mark = name_ + '-' + std::to_string(++transactions_);
  ovsdb::Transaction& transaction = answer.transaction;
  another_server_is_busy();  // it must see the mark that this transaction replaces
  if (sent_.empty() && store_.row(catalog::dns(), sequence::row_uuid()) == nullptr) {
    // The row comes first and alone, so that `kiln apply` can overtake this request as it can any other.
    answer = {};
    answer.is_preparation = true;
    transaction = {sequence::create(mark)};
  } else {
    if (answer.new_port) expect(*answer.new_port, transaction);
    transaction.insert(transaction.begin(),
                       sequence::require(sent_.empty() ? seen_mark_ : sent_.back().mark));
    transaction.emplace_back(
        sequence::replace(mark, sent_.empty() && !sequence_value(sequence::kWaitingKey).empty()));
  }
  const Instant now = std::chrono::steady_clock::now();
  Result<std::string> id = replica_.start_transaction(transaction);
  sent_.push_back({.write = std::move(write),
                   .answer = std::move(answer),
                   .mark = std::move(mark),
                   .time = now,
                   .id = std::move(id)});
}

void Writer::finish(Sent sent, const Result<>& committed) {
  Write& write = sent.write;
  if (committed)
    return sent.answer.is_preparation ? repeat(std::move(write))
                                      : write.done(std::move(sent.answer.response));
  const ErrorCode code = committed.error().code();
  if (code == ErrorCode::failed && committed.error().text().contains("I/O error"))
    return write.done(database_unavailable("cannot write to its disk"));
  if (code == ErrorCode::failed)
    return write.done(conflict("DatabaseRefused",
                               "The northbound database refused the change: " + committed.error().text()));
  if (code == ErrorCode::denied) return write.done(database_unavailable("does not let the provider write"));
  if (code == ErrorCode::precondition) {
    ++lost_races_;
    ++write.lost_races;
    if (write.deadline.left() == Duration{0} && write.lost_races > 3)
      return write.done(write.in_doubt.empty()
                            ? conflict("Contention", "Other writers keep changing these rows. Try again.")
                            : lost_database(write));
  } else {
    if (!sent.answer.is_preparation) write.in_doubt.push_back(std::move(sent.answer));
    if (write.deadline.left() == Duration{0}) return write.done(lost_database(write));
  }
  repeat(std::move(write));
}

/// The transactions that were sent after its failed one fail too, so it waits for them.
void Writer::repeat(Write write) {
  write.runs_alone = true;
  const auto place = std::ranges::upper_bound(waiting_, write.arrived, {}, &Write::arrived);
  waiting_.insert(place, std::move(write));
}

}  // namespace kiln::serve
