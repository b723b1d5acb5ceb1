// attributes FOLDER. A program as it could be written for commit ec95bd77: the calls that only HDFS
// has, through FileSystem and through ClientProtocol. It is never adapted to a newer interface.
#include <tusk/file_system.h>

#include <iostream>
#include <string>

namespace {

tusk::Status Run(const std::string& folder) {
  ASSIGN_OR_RETURN(const auto fs, tusk::FileSystem::Connect());
  tusk::ClientProtocol& namenode = *fs->protocol();

  const std::string file = folder + "/file";
  RETURN_IF_ERROR(fs->WriteFile(file, "ab"));
  RETURN_IF_ERROR(fs->WriteFile(folder + "/end", "cd"));
  RETURN_IF_ERROR(fs->Concat(file, {folder + "/end"}));
  ASSIGN_OR_RETURN(const std::string text, fs->ReadFile(file));

  RETURN_IF_ERROR(namenode.SetQuota(folder, 10, tusk::kNoQuota));
  ASSIGN_OR_RETURN(const tusk::QuotaUsage usage, fs->GetQuotaUsage(folder));

  const tusk::XAttr colour{.name = "colour", .value = "blue"};
  RETURN_IF_ERROR(fs->SetXAttr(file, colour, tusk::kXAttrCreate));
  ASSIGN_OR_RETURN(const auto attributes, namenode.GetXAttrs(file, {}));

  RETURN_IF_ERROR(fs->SetSnapshottable(folder, true));
  RETURN_IF_ERROR(namenode.CreateSnapshot(folder, "first").status());
  RETURN_IF_ERROR(fs->Delete(file, false).status());
  ASSIGN_OR_RETURN(const tusk::SnapshotDiff diff, fs->GetSnapshotDiff(folder, "first", ""));
  ASSIGN_OR_RETURN(const auto page, namenode.GetSnapshotDiffPage(folder, "first", "", ""));

  std::cout << text << " " << usage.quota << " " << attributes.at(0).value.value_or("") << " "
            << diff.entries.size() << " " << page.entries.size() << "\n";
  return tusk::Status::Ok();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const tusk::Status status = Run(argv[1]);
  if (!status.ok()) std::cerr << status << "\n";
  return status.ok() ? 0 : 1;
}
