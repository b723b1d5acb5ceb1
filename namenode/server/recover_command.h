// `tusk namenode -recover [-force]`.
#pragma once

#include "common/base/status.h"
#include "namenode/server/namenode_options.h"

namespace tusk::namenode {

// Says what of the name directory is lost, and puts a whole one in its place once whoever sits at
// the terminal agrees; with `force` without asking. kCancelled when he does not.
Status RecoverNameDir(NamenodeOptions options, bool force);

}  // namespace tusk::namenode
