#include "model/fact.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <tuple>

namespace kiln {

const LinkSeen* HostSeen::find_link(const std::string& name) const {
  const auto found = std::ranges::find(links, name, &LinkSeen::name);
  return found == links.end() ? nullptr : &*found;
}

const LinkSeen* HostSeen::link_of(const std::string& address) const {
  for (const LinkSeen& link : links)
    for (const std::string& candidate : link.addresses)
      if (candidate.substr(0, candidate.find('/')) == address) return &link;
  return nullptr;
}

const RaftServerSeen* RaftSeen::listed(const RaftSeen& server) const {
  const auto found = std::ranges::find_if(servers, [&](const RaftServerSeen& one) {
    return one.address == server.address && server.server_id.starts_with(one.server_id);
  });
  return found == servers.end() ? nullptr : &*found;
}

std::size_t RaftSeen::heard() const {
  return static_cast<std::size_t>(std::ranges::count_if(servers, [&](const RaftServerSeen& server) {
    return server.self || server.heard_within(election_timer_ms);
  }));
}

RowsSeen::Indexed::Indexed(ovsdb::Table all, ovsdb::Lacking columns)
    : rows(std::move(all)), lacking(std::move(columns)) {
  struct Marked {
    std::array<char, 32> end{};  ///< of the mark, after what all marks share; spares most reads of the rows
    std::string_view mark;
    const ovsdb::Table::value_type* row = nullptr;
  };
  const std::string owner_key = kOwnerKey;
  std::vector<Marked> marked;
  marked.reserve(rows.size());
  std::string_view shared;
  for (const auto& row : rows)
    if (const std::string* mark = column(row.second, "external_ids").find(owner_key)) {
      shared = marked.empty() ? std::string_view(*mark)
                              : std::string_view(shared.begin(), std::ranges::mismatch(shared, *mark).in1);
      marked.push_back({.mark = *mark, .row = &row});
    }
  for (Marked& each : marked) each.mark.copy(each.end.data(), each.end.size(), shared.size());
  std::ranges::sort(marked, [](const Marked& left, const Marked& right) {
    const int order = std::memcmp(left.end.data(), right.end.data(), left.end.size());
    return order != 0 ? order < 0
                      : std::tie(left.mark, left.row->first) < std::tie(right.mark, right.row->first);
  });
  Marks::sequence_type sorted;
  sorted.reserve(marked.size());
  marked_rows.reserve(marked.size());
  for (const Marked& each : marked) {
    sorted.emplace_back(each.mark, each.row->first);
    marked_rows.push_back(&each.row->second);
  }
  marks.adopt_sequence(boost::container::ordered_range, std::move(sorted));
}

const RowsSeen::Names& RowsSeen::names() const {
  std::call_once(seen_->names_built, [&] {
    std::vector<Names::value_type> named;
    for (const auto& [uuid, row] : rows())
      if (const std::string* name = column(row, "name").only_string()) named.emplace_back(*name, uuid);
    std::ranges::sort(named);
    seen_->names = Names(boost::container::ordered_range, named.begin(), named.end());
  });
  return seen_->names;
}

RowsSeen::RowsSeen() : RowsSeen(ovsdb::Table()) {}
RowsSeen::RowsSeen(ovsdb::Table rows, ovsdb::Lacking lacking)
    : seen_(std::make_shared<Indexed>(std::move(rows), std::move(lacking))) {}

void RowsSeen::change(ovsdb::RowChanges changes) {
  if (changes.empty()) return;
  ovsdb::Table table;
  if (seen_.use_count() == 1)
    table = std::move(seen_->rows);
  else
    table = seen_->rows;
  ovsdb::apply_changes(table, std::move(changes));
  seen_ = std::make_shared<Indexed>(std::move(table), seen_->lacking);
}

std::vector<Uuid> RowsSeen::owned(const std::string& mark) const {
  std::vector<Uuid> uuids;
  const auto [first, last] = marks().equal_range(mark);
  for (auto at = first; at != last; ++at) uuids.push_back(at->second);
  return uuids;
}

void Facts::set(Probe probe, Fact fact) {
  facts_.insert_or_assign(facts_.end(), std::move(probe), std::move(fact));  // most come in order
}

void Facts::merge(Facts other) {
  // The facts of one host are consecutive, so each is the hint for the next.
  for (auto hint = facts_.end(); !other.facts_.empty(); ++hint) {
    auto node = other.facts_.extract(other.facts_.begin());
    hint = facts_.insert_or_assign(hint, std::move(node.key()), std::move(node.mapped()));
  }
}

const Fact& Facts::at(const Probe& probe) const {
  static const Fact kNotLooked = Unknown{"not inspected"};
  const auto found = facts_.find(probe);
  return found == facts_.end() ? kNotLooked : found->second;
}

const Seen* Facts::seen(const HostName& host, const Look& look) const {
  return std::get_if<Seen>(&at({host, look}));
}

bool Facts::absent(const HostName& host, const Look& look) const {
  return std::holds_alternative<Absent>(at({host, look}));
}

std::optional<std::string> Facts::cause(const HostName& host, const Look& look) const {
  const auto* unknown = std::get_if<Unknown>(&at({host, look}));
  return unknown ? std::optional(unknown->why) : std::nullopt;
}

std::optional<std::string> Facts::unknown(const HostName& host, const Look& look) const {
  const auto* unknown = std::get_if<Unknown>(&at({host, look}));
  if (!unknown) return std::nullopt;
  return describe(look) + ": " + unknown->why;
}

}  // namespace kiln
