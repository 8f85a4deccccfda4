#pragma once

#include <string>

#include "base/seams.h"
#include "doctor/doctor.h"

/// The result of `kiln doctor` for Prometheus. All names start with `kiln_doctor_`, and all samples name the
/// configuration file. The files of several deployments and of `kiln watch` can therefore share a directory.

namespace kiln::render {

struct DoctorRun {
  std::string config;  ///< the absolute path of the configuration file
  TimePoint started;
  TimePoint ended;
};

std::string doctor_metrics(const DoctorRun& run, const doctor::Checkup& checkup);
/// For a run that ended before its checks, for example with an invalid configuration.
std::string incomplete_doctor_metrics(const DoctorRun& run);

}  // namespace kiln::render
