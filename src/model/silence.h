#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/id.h"

/// Which hosts count as ones that do not answer, and how that is told: once for all with the same cause.

namespace kiln {

class Facts;
struct Change;
struct Desired;

/// Why a host counts as one that does not answer, or "": nothing that was asked is known of it, or not what
/// everything else there rests on (the host itself, its units).
std::string why_silent(const Facts& facts, const HostName& host);

/// Of the nodes, those that count as silent, each with the reason.
std::map<HostName, std::string> silent_nodes(const Desired& desired, const Facts& facts);

/// "n1", "n1 and n2", "n1, n2, n3, n4 and 60 more".
std::string hosts_in_short(const std::vector<HostName>& hosts);

/// For each reason "n1 and n2 cannot be inspected: no route to host", in the order of their first hosts.
std::vector<std::string> told_together(const std::map<HostName, std::string>& silent);

/// The same of one host; "" if it is none of them.
std::string why_not_looked_at(const std::map<HostName, std::string>& silent, const HostName& host);

/// Whether what is put off is on one of these hosts, or waits for what is.
bool rests_on(const std::map<HostName, std::string>& silent, const Change& change);

}  // namespace kiln
