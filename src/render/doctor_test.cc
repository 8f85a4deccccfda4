#include <gtest/gtest.h>
#include <algorithm>

#include <fstream>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/source_path_for_test.h"
#include "doctor/checks.h"
#include "render/doctor_json.h"
#include "render/doctor_text.h"
#include "render/golden_for_test.h"
#include "render/samples_for_test.h"
#include "render/schema_for_test.h"

namespace kiln::render::doctor_test {
namespace {

using nlohmann::json;

constexpr const char* kSchema = "schemas/doctor.schema.json";

}  // namespace

TEST(DoctorText, healthy) {
  expect_golden("cli/doctor/healthy.txt", doctor_text(samples::healthy_checkup(), {false, true, 80}));
}

TEST(DoctorText, troubled) {
  expect_golden("cli/doctor/troubled-80.txt", doctor_text(samples::troubled_checkup(), {false, true, 80}));
  expect_golden("cli/doctor/troubled-200.txt", doctor_text(samples::troubled_checkup(), {true, true, 200}));
}

TEST(DoctorText, shows_no_escapes_of_hosts) {
  doctor::Checkup checkup = samples::troubled_checkup();
  for (doctor::Examination& check : checkup.checks)
    for (Finding& finding : check.findings) finding.subject = finding.evidence = "\x1b[2J\n";
  const std::string text = doctor_text(checkup, {false, true, 80});
  EXPECT_EQ(text.find('\x1b'), std::string::npos) << text;
}

TEST(DoctorNote, is_shown_without_changing_the_verdict) {
  const doctor::Checkup checkup{
      "edge", {{.check = "plan", .passed = "fine", .findings = {}, .notes = {"waiting: n2\x1b"}}}};
  const std::string text = doctor_text(checkup, {false, true, 80});
  EXPECT_TRUE(text.starts_with("NOTE     waiting: n2")) << text;
  EXPECT_EQ(text.find('\x1b'), std::string::npos) << text;
  const json document = doctor_json(checkup);
  EXPECT_EQ(document.at("verdict"), "PASS");
  EXPECT_EQ(document.at("/checks/0/notes/0"_json_pointer), "waiting: n2\x1b");
  EXPECT_EQ(schema_problems(kSchema, document), "");
}

TEST(DoctorJson, troubled) {
  expect_golden("cli/doctor/troubled.json", json_text(doctor_json(samples::troubled_checkup())));
}

TEST(DoctorGuide, tells_of_every_check) {
  std::ifstream file(source_directory() + "/docs/reference/doctor.md");
  const std::string page(std::istreambuf_iterator<char>(file), {});
  for (const doctor::DoctorCheck& check : doctor::doctor_checks())
    EXPECT_NE(page.find("\n| `" + std::string(check.slug) + "` |"), std::string::npos) << check.slug;
}

TEST(DoctorJson, fits_the_published_schema) {
  EXPECT_EQ(schema_problems(kSchema, doctor_json(samples::healthy_checkup())), "");
  EXPECT_EQ(schema_problems(kSchema, doctor_json(samples::troubled_checkup())), "");
}

TEST(DoctorSchema, refuses_what_it_should) {
  const json whole = doctor_json(samples::troubled_checkup());
  const auto found = std::ranges::find_if(whole.at("checks"),
                                          [](const json& check) { return !check.at("findings").empty(); });
  const std::string check = "/checks/" + std::to_string(found - whole.at("checks").begin());
  for (const std::string& at : {std::string(), check, check + "/findings/0"}) {
    const json::json_pointer pointer(at);
    for (const auto& [key, value] : whole.at(pointer).items()) {
      json lacking = whole;
      lacking.at(pointer).erase(key);
      EXPECT_NE(schema_problems(kSchema, lacking), "") << at << " without " << key;
    }
    json more = whole;
    more.at(pointer)["content"] = "more";
    EXPECT_NE(schema_problems(kSchema, more), "") << at;
    json other = whole;
    other.at(pointer)["verdict"] = "OK";
    EXPECT_NE(schema_problems(kSchema, other), "") << at;
  }
}

}  // namespace kiln::render::doctor_test
