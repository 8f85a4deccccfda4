#include <algorithm>

#include "base/text.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/host/apt.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `package-files/<node>`: Debian packages that kiln brings, for hosts that reach no archive. Their apt
// finds them in a folder, beside what it knows already.

namespace kiln::resources {
namespace {

constexpr const char* kPackagesFolder = "/var/cache/kiln/packages";
constexpr const char* kSourcesPath = "/etc/apt/sources.list.d/kiln.list";

std::string path_of(const std::string& package) {
  return std::string(kPackagesFolder) + '/' + package;
}

/// As the list of sources tells it, in comments "# SHA-256 NAME": it is written when all are there.
State packages_there(const Facts& facts, const HostName& host) {
  State state;
  if (const auto* file = facts.seen<FileSeen>(host, FileLook{kSourcesPath}))
    for (const std::string& line : split(file->content, '\n'))
      if (const std::vector<std::string> words = split(line, ' '); words.size() == 3 && words[1].size() == 64)
        state[words[2]] = words[1];
  return state;
}

class PackageFiles : public Resource {
 public:
  PackageFiles(const Context& context, const NodeSpec& node)
      : Resource(package_files_id(node.name), node.name, context.desired.packages.places.at("files")),
        files_(context.desired.packages.brought),
        header_(file_header(context.desired.cluster.name, id().text())) {}

  std::vector<Probe> probes() const override { return {{host(), FileLook{kSourcesPath}}}; }
  std::vector<Need> needs() const override {
    return {{mark_id(host()), "a host is marked as managed before any other change"}};
  }
  std::optional<State> wanted() const override {
    State state;
    for (const PackageFile& file : files_) state[file.name] = file.sha256;
    return state;
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(host(), FileLook{kSourcesPath})) return Unknown{*why};
    State state = packages_there(facts, host());
    return state.empty() ? Observation(Absent{}) : Observation(std::move(state));
  }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    std::vector<std::string> names;
    for (const PackageFile& file : files_) names.push_back(file.name);
    Step step = make_step(change, "copy", "copy package files to the host: " + join(names, ", "));
    step.guards.push_back({host(), PackagesFree{}, kOthersAtWork});
    std::string sources = header_;
    for (const PackageFile& file : files_) {
      sources += "# " + file.sha256 + ' ' + file.name + '\n';
      if (change.touches(file.name))
        step.actions.push_back(CopyFile{path_of(file.name), file.path, file.sha256});
    }
    for (const AttributeChange& attribute : change.attributes)
      if (!attribute.to) step.actions.push_back(RemoveFile{path_of(attribute.path)});
    step.actions.push_back(IndexPackages{kPackagesFolder});
    step.actions.push_back(
        WriteFile{kSourcesPath, sources + "deb [trusted=yes] file:" + kPackagesFolder + " ./\n", 0644});
    return only(std::move(step));
  }

 private:
  std::vector<PackageFile> files_;
  std::string header_;
};

/// The file brings none any more. What was installed stays.
Removal unwanted_package_files(const NodeSpec& node, State packages) {
  std::vector<Action> actions;
  for (const auto& [package, sha256] : packages) actions.push_back(RemoveFile{path_of(package)});
  for (const char* index : {"Packages", "Release"}) actions.push_back(RemoveFile{path_of(index)});
  actions.push_back(RemoveFile{kSourcesPath});
  return {.id = package_files_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = marks_of_package_files(node.name),
          .seen = std::move(packages),
          .title = "delete the copied package files",
          .actions = std::move(actions)};
}

}  // namespace

std::vector<Probe> marks_of_package_files(const HostName& host) {
  return {{host, FileLook{kSourcesPath}}};
}

void make_package_files(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    if (node->stays() && !context.desired.packages.brought.empty())
      resources.push_back(std::make_unique<PackageFiles>(context, *node));
    else if (State there = packages_there(context.facts, node->name); !there.empty())
      resources.push_back(make_removal(unwanted_package_files(*node, std::move(there))));
  }
}

}  // namespace kiln::resources
