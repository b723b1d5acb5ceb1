// Requests and answers of journals as the bytes that gRPC and lines carry (proto/tusk/journal.proto).
#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "journal/quorum/journal_peer.h"

namespace tusk::journal {

inline constexpr char kJournalCallMethod[] = "/tusk.Journal/Call";
inline constexpr char kJournalReadMethod[] = "/tusk.Journal/Read";

// `journal`: which one of the JournalNode's.
StatusOr<std::string> PackRequest(const std::string& journal, const JournalRequest& request);
StatusOr<std::string> PackRead(const std::string& journal, const JournalReadRequest& request);
StatusOr<std::string> PackAnswer(const JournalAnswer& answer);
StatusOr<std::string> PackEdits(const JournalEdits& edits);

// kInvalidArgument for bytes that are no such message, or of a later program.
StatusOr<JournalRequest> UnpackRequest(std::string_view bytes, std::string* journal);
StatusOr<JournalReadRequest> UnpackRead(std::string_view bytes, std::string* journal);
StatusOr<JournalAnswer> UnpackAnswer(std::string_view bytes);
StatusOr<JournalEdits> UnpackEdits(std::string_view bytes);

}  // namespace tusk::journal
