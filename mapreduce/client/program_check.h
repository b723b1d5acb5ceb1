// Whether a file is a program that this Tusk can run, asked before anything is uploaded.
//
// Fails: in one line that names the file, what is wrong and what to do.
#pragma once

#include <string>

#include "common/base/status.h"

namespace tusk::mapreduce {

// kNotFound, kInvalidArgument (a folder, source code, not linked to libtusk), kPermissionDenied (not
// executable), kFailedPrecondition (built for another processor), kUnimplemented (a shared object).
Status CheckProgram(const std::string& path);

// kFailedPrecondition when the libtusk.so at `library` has another interface than `program` was
// built against, or speaks another protocol than this submitter. Other differences do not matter.
Status CheckLibrary(const std::string& program, const std::string& library);

}  // namespace tusk::mapreduce
