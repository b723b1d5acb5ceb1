// Keys that end in the name of a nameservice, or in that and the id of one of its NameNodes:
// dfs.namenode.name.dir.ns1.nn1 is dfs.namenode.name.dir for that NameNode alone.
#pragma once

#include <string>
#include <vector>

#include "common/config/configuration.h"

namespace tusk {

struct SuffixedKey {
  std::string name;  // as it is set
  std::string value;
  std::string base;  // the name without the suffix
  std::string nameservice;
  std::string namenode;  // empty: the key is for the whole nameservice
  // Whether dfs.ha.namenodes.NAMESERVICE lists that NameNode or, for a whole nameservice, any.
  bool names_a_namenode = false;
};

// All such keys that are set, sorted by name. Suffixes with a mistyped nameservice or id are among
// them, as far as they can be told from other keys.
std::vector<SuffixedKey> SuffixedKeys(const Configuration& configuration);

// Hadoop lets a URI name a nameservice with the default port, as in hdfs://ns1:8020, and pyarrow
// always adds one. This takes such a port away, and leaves any other authority as it is.
std::string WithoutPortOfNameservice(const Configuration& configuration,
                                     const std::string& authority);

// Sets each key that is meant for this NameNode under its base name. One for the NameNode goes
// before one for its nameservice.
void ApplySuffixedKeys(const std::string& nameservice, const std::string& namenode,
                       Configuration* configuration);

}  // namespace tusk
