// The jars below a Hadoop home, and what `tusk install hadoop` adds to them in share/tusk.
#pragma once

#include <string>

namespace tusk {

bool HasHadoopJars(const std::string& home);

// Returns Hadoop's own jars as entries of a Java class path.
std::string HadoopClassPath(const std::string& home);

// Returns the jar by which this version of Tusk runs Java jobs on its engine. It may not exist.
std::string EngineJar(const std::string& home);

// Returns the class path of a JVM that submits or runs such jobs. All but `engine_jar` is the class
// path of ClassArchive, and Java uses that archive only if other entries come later.
std::string EngineClassPath(const std::string& home, const std::string& engine_jar);

// Returns the archive of parsed classes that makes such a JVM start faster, or "" if there is none.
std::string ClassArchive(const std::string& home);

}  // namespace tusk
