#include "namenode/web/image_transfer.h"

#include <memory>
#include <string>
#include <utility>

#include "common/base/log.h"
#include "common/concurrent/notification.h"
#include "common/http/request_user.h"
#include "common/io/env.h"
#include "namenode/namesystem/namesystem.h"
#include "namenode/rpc/call_entry.h"

namespace tusk::namenode {
namespace {

// As Hadoop's images are called, which sort by age.
std::string FileName(TxId txid) {
  const std::string digits = std::to_string(txid.value());
  return "fsimage_" + std::string(19 - digits.size(), '0') + digits;
}

// Only the active NameNode knows the namespace as of now. Its checkpoint waits for the log, and would
// wait for ever once the JournalNodes are lost.
StatusOr<NamespaceBackup> MakeBackup(const NamenodeView& view) {
  const Status not_active = UnavailableError(
      "this NameNode is not active, so its namespace may be out of date", Reason::kStandby);
  if (!view.IsActive()) return not_active;
  struct Making {
    StatusOr<NamespaceBackup> backup = UnavailableError("not made");
    Notification made;
  };
  const auto making = std::make_shared<Making>();
  view.namesystem->checkpoints().Backup(
      view.namespace_info, JoinPath(view.active_name_dirs().front(), "backup.unfinished"),
      [making](StatusOr<NamespaceBackup> result) {
        making->backup = std::move(result);
        making->made.Notify();
      });
  while (!making->made.WaitFor(std::chrono::seconds(1))) {
    if (!view.IsActive()) return not_active;
  }
  return making->backup;
}

}  // namespace

HttpResponse SendImage(const NamenodeView& view, const HttpRequest& request) {
  if (request.Query("getimage") != "1" || request.Query("txid") != "latest") {
    return HttpResponse::Error(InvalidArgumentError(
        "only the newest image is served: /imagetransfer?getimage=1&txid=latest"));
  }
  // Hadoop's client names no user. Without authentication a name proves nothing.
  const User user = RequestUser(request, "dr.who");
  const auto admitted =
      view.calls->AdmitOverHttp(user, request.peer.host(), Access::kAdministrator, "fetchImage",
                                "/", [](const Caller&) { return Status::Ok(); });
  if (!admitted.ok()) return HttpResponse::Error(admitted.status());
  const StatusOr<NamespaceBackup> backup = MakeBackup(view);
  if (!backup.ok()) return HttpResponse::Error(backup.status());
  LOG_INFO("backup of the namespace taken txid={} bytes={} by={}", backup->txid.value(),
           backup->bytes, request.peer.ToString());
  HttpResponse response;
  response.content_type = "application/octet-stream";
  response.headers.Add("X-Image-Edits-Name", FileName(backup->txid));
  response.files.push_back(
      {.fd = backup->file->fd(), .offset = 0, .length = backup->bytes, .owner = backup->file});
  return response;
}

}  // namespace tusk::namenode
