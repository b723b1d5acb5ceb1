#include "common/grpc/message.h"

#include <google/protobuf/message_lite.h>

namespace tusk {

Status CheckMessageSize(size_t bytes) {
  if (bytes <= kMaxMessageBytes) return Status::Ok();
  return ResourceExhaustedError("a message of " + std::to_string(bytes) + " bytes: at most " +
                                std::to_string(kMaxMessageBytes) + " are possible");
}

StatusOr<std::string> PackMessage(const google::protobuf::MessageLite& message) {
  if (!message.IsInitialized()) {
    return InvalidArgumentError(std::string(message.GetTypeName()) +
                                " lacks: " + message.InitializationErrorString());
  }
  const size_t size = message.ByteSizeLong();
  if (const Status fits = CheckMessageSize(size); !fits.ok()) {
    return fits.WithContext(message.GetTypeName());
  }
  std::string bytes;
  message.SerializeToString(&bytes);
  return bytes;
}

Status UnpackMessage(std::string_view bytes, google::protobuf::MessageLite* message) {
  // Partial first: the other parse writes to stderr when a required field is missing.
  if (!message->ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size())) ||
      !message->IsInitialized()) {
    return InvalidArgumentError("malformed " + std::string(message->GetTypeName()) + " of " +
                                std::to_string(bytes.size()) + " bytes");
  }
  return Status::Ok();
}

}  // namespace tusk
