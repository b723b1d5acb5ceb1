#include "datanode/recovery/local_replica_recovery.h"

#include "datanode/transfer/testing/transfer_fixture.h"

namespace tusk::datanode {
namespace {

class CopyReplicaTest : public testing::Test {
 protected:
  CopyReplicaTest() { Put(node_, 1, data_); }
  Status Copy(int64_t length) {
    return LocalReplicaRecovery(node_.store.get())
        .CopyReplica(TestBlock(1, 1001, length), TestBlock(2, 1001).block);
  }

  const std::string data_ = Pattern(2'500'000);
  Node node_{"127.0.0.1"};
};

TEST_F(CopyReplicaTest, TheCopyHasTheFirstBytesAndTheOriginalKeepsAll) {
  ASSERT_OK(Copy(1'100'001));
  ASSERT_OK(Copy(1'100'001));  // The recovery may be begun again.
  EXPECT_TRUE(ReadAll(node_, 2).value() == data_.substr(0, 1'100'001));
  EXPECT_TRUE(ReadAll(node_, 1).value() == data_);
}

TEST_F(CopyReplicaTest, AnOriginalThatIsTooShortOrDamagedLeavesNoCopy) {
  EXPECT_EQ(Copy(2'500'001).reason(), Reason::kReplicaNotFound);
  const std::string path = node_.store->OpenForRead(TestBlock(1, 1001))->data->path();
  const char other = static_cast<char>(data_[1'050'000] ^ 1);
  ASSERT_OK(
      Env::Posix()->Open(path, OpenMode::kReadWrite).value()->WriteAt(1'050'000, {&other, 1}));
  EXPECT_EQ(Copy(1'100'001).code(), Code::kDataLoss);
  EXPECT_EQ(node_.store->replica_count(), 1);
}

}  // namespace
}  // namespace tusk::datanode
