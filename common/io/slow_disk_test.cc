#include "common/io/slow_disk.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/io/env.h"
#include "common/testing/fake_clock.h"
#include "common/testing/temp_dir.h"

namespace tusk {
namespace {

using namespace std::chrono_literals;

constexpr DiskSpeed kSpeed{100 << 20, 10ms};

TEST(DiskSpeedTest, IsANameOrARateAndASeekTime) {
  EXPECT_EQ(DiskSpeed::Parse("hdd").value()->ToString(), "150 MB/s, 8 ms a seek");
  EXPECT_EQ(DiskSpeed::Parse("500 MB/s, 0.1 ms").value()->ToString(), "500 MB/s, 0.1 ms a seek");
  EXPECT_TRUE(DiskSpeed::Parse("100m,10ms").value() == kSpeed);
  EXPECT_FALSE(DiskSpeed::Parse("real").value().has_value());
  for (const char* bad : {"", ",", "tape", "100m", "100,8", "0m,8ms", "9m,-1ms", "9m,101ms",
                          "9m,ms", "nanm,8ms", "1e300m,8ms", "9m,infms", "9m,8ms,"}) {
    EXPECT_EQ(DiskSpeed::Parse(bad).status().code(), Code::kInvalidArgument) << bad;
  }
}

TEST(SlowDiskTest, TakesWhatRateAndSeeksGiveEvenWhenSleepersWakeLate) {
  for (const Duration late : {0ms, 3ms, 20ms}) {
    for (const int piece : {512, 64 << 10, 4 << 20}) {
      FakeClock clock;
      const TimePoint begin = clock.Now();
      const auto disk =
          SlowDisk::Private(kSpeed, &clock, [&](Duration time) { clock.Advance(time + late); });
      for (int file = 0; file < 50; ++file) {
        disk->Seek();
        for (int done = 0; done < 4 << 20; done += piece) disk->Transfer(piece);
      }
      EXPECT_NEAR(ToSeconds(clock.Now() - begin), 2.5, 0.025);
      EXPECT_EQ(disk->use().waited, clock.Now() - begin);
    }
  }
}

TEST(SlowDiskTest, UsersWaitInLineAndIdleTimeIsNotSavedUp) {
  FakeClock clock;
  std::vector<int64_t> waits;
  const auto disk =
      SlowDisk::Private(kSpeed, &clock, [&](Duration time) { waits.push_back(ToMillis(time)); });
  for (int user = 0; user < 3; ++user) disk->Seek();
  clock.Advance(1h);
  disk->Seek();
  EXPECT_EQ(waits, (std::vector<int64_t>{10, 20, 30, 10}));
}

TEST(SlowDiskTest, CostsNothingOnceItsLeaseIsOver) {
  FakeClock clock;
  const auto disk = SlowDisk::Private(kSpeed, &clock, [&](Duration time) { clock.Advance(time); });
  disk->Renew(5s);
  disk->Transfer(int64_t{1} << 60);
  disk->Seek();
  EXPECT_EQ(disk->use().waited, 5s);
}

TEST(SlowDiskTest, AWorkersDiskIsSharedUntilItIsRemoved) {
  const TempDir dir;
  const std::string socket = dir.File("dn.sock");
  const auto disk = SlowDisk::Create(socket, kSpeed).value();
  SlowDisk::Find(socket)->Transfer(7);
  SlowDisk::Remove(socket);
  disk->Transfer(1);
  EXPECT_EQ(disk->use().bytes, 7);
  EXPECT_TRUE(SlowDisk::Find(socket) == nullptr);
}

TEST(SlowDiskTest, AnExpiredOrDamagedFileIsNoDisk) {
  const TempDir dir;
  const std::string socket = dir.File("dn.sock");
  ASSERT_TRUE(SlowDisk::Create(socket, kSpeed, 0s).ok());
  EXPECT_TRUE(SlowDisk::Find(socket) == nullptr);
  const size_t size = Env::Posix()->ReadFile(socket + ".disk")->size();
  for (const std::string& bytes :
       {std::string(), std::string(size, '\0'), std::string(size, 'x')}) {
    ASSERT_TRUE(Env::Posix()->WriteFileAtomically(socket + ".disk", bytes).ok());
    EXPECT_TRUE(SlowDisk::Find(socket) == nullptr);
  }
}

}  // namespace
}  // namespace tusk
