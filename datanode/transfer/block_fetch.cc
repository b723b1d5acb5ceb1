#include "datanode/transfer/block_fetch.h"

#include <string>

#include "common/datatransfer/op_header.h"
#include "common/datatransfer/packet_stream.h"
#include "datanode/transfer/mirror.h"

namespace tusk::datanode {
namespace {

// Asks for all of the block; the answer says which checksums come with it.
StatusOr<DataChecksum> Request(const TransferContext& context, const BlockFetch& fetch,
                               PeerConnection* from) {
  ReadBlockRequest request;
  request.block = fetch.block;
  request.token = context.OwnToken(fetch.block, BlockAccess::kRead);
  request.client_name = "datanode " + context.self.id.XferAddr();
  request.length = fetch.block.block.num_bytes;
  RETURN_IF_ERROR(from->Send(EncodeOp(request)));
  ASSIGN_OR_RETURN(const BlockOpResponse answer, ReadBlockOpResponse(from->in()));
  if (answer.status != TransferStatus::kSuccess || !answer.read_info) {
    return UnavailableError(
        from->peer() + " refuses: " +
        (answer.message.empty() ? std::string(TransferStatusName(answer.status)) : answer.message));
  }
  return answer.read_info->checksum;
}

Status Verify(const TransferContext& context, const BlockFetch& fetch, const DataChecksum& checksum,
              const Packet& packet) {
  Status verified = VerifyChecksums(checksum, packet.data, packet.checksums,
                                    BlockName(fetch.block) + " from " + fetch.source.id.XferAddr(),
                                    packet.header.offset_in_block);
  if (!verified.ok()) {
    context.metrics->block_verification_failures->Increment();
    context.report_bad({fetch.block.block, fetch.source.id.uuid, ""});
  }
  return verified;
}

Status Receive(const TransferContext& context, const BlockFetch& fetch, PeerConnection* from,
               ReplicaWriter* to) {
  const DataChecksum& checksum = to->checksum();
  for (;;) {
    ASSIGN_OR_RETURN(const Packet packet, ReadPacket(from->in()));
    const PacketHeader& header = packet.header;
    if (header.offset_in_block != to->length()) {
      return UnavailableError(from->peer() + " sent a packet out of order");
    }
    if (header.last_packet_in_block) break;
    if (static_cast<int64_t>(packet.checksums.size()) !=
        checksum.ChecksumBytesFor(header.data_length)) {
      return UnavailableError(from->peer() + " sent a packet without its checksums");
    }
    RETURN_IF_ERROR(Verify(context, fetch, checksum, packet));
    RETURN_IF_ERROR(to->Write(header.offset_in_block, packet.data, packet.checksums, checksum));
  }
  if (to->length() == fetch.block.block.num_bytes) return Status::Ok();
  return UnavailableError(from->peer() + " has " + std::to_string(to->length()) + " bytes of " +
                          BlockName(fetch.block) + ", expected " +
                          std::to_string(fetch.block.block.num_bytes));
}

}  // namespace

StatusOr<std::unique_ptr<ReplicaWriter>> FetchSubstitute(TransferContext* context,
                                                         const BlockFetch& fetch) {
  ASSIGN_OR_RETURN(const std::shared_ptr<PeerConnection> connection,
                   ConnectDatanode(*context, fetch.source.id, 1));
  if (fetch.on_connected) fetch.on_connected(connection);
  ASSIGN_OR_RETURN(const DataChecksum checksum, Request(*context, fetch, connection.get()));
  const auto session = std::make_shared<WriterSession>([connection] { connection->Shutdown(); });
  ASSIGN_OR_RETURN(std::unique_ptr<ReplicaWriter> copy,
                   context->store->CreateSubstitute(fetch.block, checksum, session));
  Status received = Receive(*context, fetch, connection.get(), copy.get());
  if (received.ok()) {
    IgnoreError(connection->Send(EncodeTransferStatus(TransferStatus::kChecksumOk)),
                "all of it is here");
    return copy;
  }
  context->store->DropSubstitute(std::move(copy));
  return received;
}

}  // namespace tusk::datanode
