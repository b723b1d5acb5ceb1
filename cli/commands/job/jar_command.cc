// hadoop jar, yarn jar, hadoop distcp, hadoop classpath.
//
// The streaming jar stands for `mapred streaming` and needs no Java; nothing of it is read. All else
// runs in Java, with the jars of the Hadoop release that HADOOP_HOME names.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <sstream>

#include "cli/commands/job/job_command.h"

namespace tusk::cli {
namespace {

// The release's own configuration folder comes last: it supplies log4j.properties.
StatusOr<std::string> ClassPath(const Invocation& invocation) {
  const std::string home = Variable("HADOOP_HOME");
  if (home.empty() || ::access((home + "/share/hadoop/common").c_str(), X_OK) != 0) {
    return NotFoundError(
        "Java programs need Hadoop's jars: set HADOOP_HOME to an unpacked Hadoop release, the "
        "folder with share/hadoop/common. `mapred streaming` and `tusk job run` need no Java");
  }
  // Java would not find the site files, and would work on this machine's files without a word.
  if (invocation.conf_dir.find(':') != std::string::npos) {
    return InvalidArgumentError(
        "Java's class path cannot hold " + invocation.conf_dir +
        ": let HADOOP_CONF_DIR name a link to it that has no ':' in its path");
  }
  std::string path = invocation.conf_dir.empty() ? "" : invocation.conf_dir + ":";
  for (const char* part : {"common", "hdfs", "mapreduce", "yarn"}) {
    const std::string folder = home + "/share/hadoop/" + part;
    path += folder + "/lib/*:" + folder + "/*:";
  }
  if (const std::string own = Variable("HADOOP_CLASSPATH"); !own.empty()) path += own + ":";
  return path + home + "/etc/hadoop";
}

// Replaces this process by Java, and so returns only when that fails.
int ExecJava(const Invocation& invocation, const char* main_class,
             const std::string& more_jars = "") {
  const auto path = ClassPath(invocation);
  if (!path.ok()) return Fail(invocation.program, path.status());
  const std::string java_home = Variable("JAVA_HOME");
  std::vector<std::string> words = {java_home.empty() ? "java" : java_home + "/bin/java",
                                    "-Djava.net.preferIPv4Stack=true"};
  std::istringstream options(Variable("HADOOP_OPTS") + " " + Variable("HADOOP_CLIENT_OPTS"));
  for (std::string option; options >> option;) words.push_back(option);
  words.insert(words.end(),
               {"-cp", more_jars.empty() ? *path : *path + ":" + more_jars, main_class});
  words.insert(words.end(), invocation.args.begin(), invocation.args.end());
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  ::execvp(argv[0], argv.data());
  const std::string why = std::strerror(errno);
  return Fail(invocation.program, UnavailableError("cannot run " + words[0] + ": " + why +
                                                   "; install Java or set JAVA_HOME"));
}

// Libraries name hadoop-streaming.jar, or a streaming jar that need not exist. A user's own jar may
// have the word in its name, too, but then Hadoop's options do not follow it.
bool MeansStreaming(const std::vector<std::string>& args) {
  const std::string jar = args[0].substr(args[0].rfind('/') + 1);
  return jar.find("streaming") != std::string::npos &&
         (args.size() == 1 || args[1].starts_with('-'));
}

}  // namespace

int RunJar(Invocation& invocation) {
  std::vector<std::string>& args = invocation.args;
  if (args.empty()) {
    std::fprintf(stderr, "usage: %s JAR [MAINCLASS] [ARGUMENTS]\n", invocation.program.c_str());
    return kExitUsage;
  }
  // The streaming jar knows its class; some name it all the same.
  if (args.size() > 1 && args[1] == "org.apache.hadoop.streaming.HadoopStreaming") {
    args.erase(args.begin() + 1);
  }
  if (!MeansStreaming(args)) return ExecJava(invocation, "org.apache.hadoop.util.RunJar");
  args.erase(args.begin());
  return RunMapredStreaming(invocation);
}

int RunDistCp(Invocation& invocation) {
  return ExecJava(invocation, "org.apache.hadoop.tools.DistCp",
                  Variable("HADOOP_HOME") + "/share/hadoop/tools/lib/*");
}

int RunClassPath(Invocation& invocation) {
  if (!invocation.args.empty()) return ExecJava(invocation, "org.apache.hadoop.util.Classpath");
  const auto path = ClassPath(invocation);
  if (!path.ok()) return Fail(invocation.program, path.status());
  std::puts(path->c_str());
  return kExitOk;
}

}  // namespace tusk::cli
