#include "common/concurrent/stream_pool.h"

#include <pthread.h>

#include <future>

#include "common/testing/eventually.h"
#include "common/testing/status_matchers.h"

namespace tusk {
namespace {

using namespace std::chrono_literals;

TEST(StreamPoolTest, RefusesWhatGoesBeyondItsBoundAndTakesTheNext) {
  StreamPool pool("test", 1);
  std::promise<void> end;
  ASSERT_OK(pool.Run([&] { end.get_future().wait(); }));
  EXPECT_THAT(pool.Run([] {}), HasCode(Code::kResourceExhausted));
  end.set_value();
  EXPECT_TRUE(Eventually(5s, [&] { return pool.Run([] {}).ok(); }));
}

TEST(StreamPoolTest, GoesOnWhereTheSystemGivesNoThread) {
  StreamPool pool("test", 16);
  pthread_attr_t usual, impossible;
  ASSERT_EQ(::pthread_getattr_default_np(&usual), 0);
  ASSERT_EQ(::pthread_attr_init(&impossible), 0);
  ASSERT_EQ(::pthread_attr_setstacksize(&impossible, size_t{1} << 50), 0);  // no machine has it
  ASSERT_EQ(::pthread_setattr_default_np(&impossible), 0);
  const Status refused = pool.Run([] { ADD_FAILURE() << "a refused stream runs"; });
  ASSERT_EQ(::pthread_setattr_default_np(&usual), 0);
  EXPECT_THAT(refused, HasCode(Code::kResourceExhausted));

  std::promise<void> ran;
  ASSERT_OK(pool.Run([&] { ran.set_value(); }));
  EXPECT_EQ(ran.get_future().wait_for(5s), std::future_status::ready);
}

}  // namespace
}  // namespace tusk
