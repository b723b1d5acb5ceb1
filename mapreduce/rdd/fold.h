// Adds a value to a sum by a function of the user's: the one step of all reductions, aggregations
// and accumulators.
//
// The function either changes the sum, which it then takes by reference, or returns the new sum.
// C++ would convert what does not fit without a word. Here lost fractions and a sum that is changed
// in a copy are compile errors. An integer that is too large for its type depends on the data, and
// throws a LostSum. What the function converts within its own body cannot be seen.
#pragma once

#include <stdexcept>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include "common/base/status.h"
#include "mapreduce/api/record_parts.h"
#include "mapreduce/rdd/codec.h"

namespace tusk::rdd {

template <class F, class... S>
struct Function;

struct LostSum : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// What gives the sum its type, and so what the user has to change.
enum class SumType { kOfZero, kOfFirstValue };

// Two different pairs, tuples or arrays, of which one is converted to the other part by part.
template <class A, class B>
concept ConvertsByParts = !std::is_same_v<A, B> && requires {
  requires std::tuple_size<A>::value == std::tuple_size<B>::value;
};

template <class From, class To>
consteval bool CutsFractions() {
  if constexpr (encoding::Optional<From>) {
    return CutsFractions<typename From::value_type, To>();
  } else if constexpr (encoding::Optional<To>) {
    return CutsFractions<From, typename To::value_type>();
  } else if constexpr (ConvertsByParts<From, To>) {
    return []<size_t... I>(std::index_sequence<I...>) {
      return (CutsFractions<std::remove_cvref_t<std::tuple_element_t<I, From>>,
                            std::remove_cvref_t<std::tuple_element_t<I, To>>>() ||
              ...);
    }(std::make_index_sequence<std::tuple_size_v<To>>());
  } else {
    return std::is_floating_point_v<From> && std::is_integral_v<To>;
  }
}

// Throws if a To cannot hold an integer of `value`. Unsigned types of 32 bits and more are meant
// to wrap around, as hashes do. A bool holds 0 and 1, unless it is a parameter, which asks for truth.
template <class To, bool kParameter = false, class From>
void CheckFits(const From& value) {
  if constexpr (encoding::Optional<From>) {
    if (value.has_value()) CheckFits<To, kParameter>(*value);
  } else if constexpr (encoding::Optional<To>) {
    CheckFits<typename To::value_type, kParameter>(value);
  } else if constexpr (ConvertsByParts<From, To>) {
    [&]<size_t... I>(std::index_sequence<I...>) {
      (CheckFits<std::remove_cvref_t<std::tuple_element_t<I, To>>, kParameter>(std::get<I>(value)),
       ...);
    }(std::make_index_sequence<std::tuple_size_v<To>>());
  } else if constexpr (std::is_integral_v<From> && std::is_integral_v<To>) {
    if constexpr (std::is_same_v<To, bool>) {
      if (!kParameter && value != static_cast<From>(static_cast<bool>(value))) [[unlikely]] {
        throw LostSum(std::to_string(value) +
                      " does not fit into a bool: use int64_t to count, or || to ask for any");
      }
    } else if constexpr ((std::is_signed_v<To> || sizeof(To) < 4) && sizeof(From) > sizeof(To)) {
      // A negative int plus a size_t is a huge size_t, and is right again as a signed number.
      const auto number = static_cast<std::make_signed_t<From>>(value);
      if (number != static_cast<To>(value)) [[unlikely]] {
        throw LostSum(std::to_string(number) + " does not fit into an integer of " +
                      std::to_string(8 * sizeof(To)) +
                      " bits: use int64_t for the sum, its zero and the function's parameters");
      }
    }
  }
}

template <class R, class... P>
std::tuple<std::remove_cvref_t<P>...>* ParametersOf(R (*)(P...));
template <class R, class C, class... P>
std::tuple<std::remove_cvref_t<P>...>* ParametersOf(R (C::*)(P...));
template <class R, class C, class... P>
std::tuple<std::remove_cvref_t<P>...>* ParametersOf(R (C::*)(P...) const);

// The types of a function's parameters, as a tuple; void if one of them is `auto`.
template <class F>
struct Parameters {
  using Type = void;
};
template <class F>
  requires requires(F function) { ParametersOf(function); }
struct Parameters<F> {
  using Type = std::remove_pointer_t<decltype(ParametersOf(F()))>;
};
template <class F>
  requires(
      !requires(F function) { ParametersOf(function); } &&
      requires { ParametersOf(&F::operator()); })
struct Parameters<F> {
  using Type = std::remove_pointer_t<decltype(ParametersOf(&F::operator()))>;
};

// A function F beside a rival that takes the sum as a constant. For a temporary sum F is preferred
// only if it takes `auto&&`, which nothing else tells from `auto` without compiling F's body.
template <class F, class Sum, class T, class... S>
struct BesideRival : F {
  struct RivalWon {};
  using F::operator();
  RivalWon operator()(const S&..., const Sum&, T&) const;
};

// What is known of F(bound values of S..., sum, value) from its types.
template <class F, class Sum, class T, class... S>
struct FoldTraits {
  using List = typename Parameters<F>::Type;
  static constexpr bool kGeneric = std::is_void_v<List>;

  // The type of the parameter at `kIndex` after the bound values, or `Given` where it is not known.
  template <size_t kIndex, class Given>
  static consteval auto Taken() {
    if constexpr (kGeneric) {
      return std::type_identity<Given>();
    } else {
      return std::tuple_element<sizeof...(S) + kIndex, List>();
    }
  }

  // Whether F cannot change the sum that it is given.
  static consteval bool TakesCopy() {
    if constexpr (!kGeneric) {
      return std::is_invocable_v<F&, const S&..., const Sum&, T&>;
    } else if constexpr (!std::is_class_v<F> || std::is_final_v<F>) {
      return false;
    } else {
      using Both = BesideRival<F, Sum, T, S...>;
      return requires(const Both& both, F& function, Sum& sum, T& value) {
        {
          both(std::declval<const S&>()..., std::move(sum), value)
        } -> std::same_as<typename Both::RivalWon>;
        function(std::declval<const S&>()..., std::move(sum), value);
      };
    }
  }
};
template <class F, class... S, class Sum, class T>
struct FoldTraits<Function<F, S...>, Sum, T> : FoldTraits<F, Sum, T, std::remove_cvref_t<S>...> {};

template <class F, class Sum, class T>
using TraitsOf = FoldTraits<std::remove_cvref_t<F>, Sum, std::remove_reference_t<T>>;
template <class F, class Sum, class T>
using FoldResult = std::remove_cvref_t<std::invoke_result_t<F&, Sum&, T&>>;
template <class F, class Sum, class T>
using TakenSum = typename decltype(TraitsOf<F, Sum, T>::template Taken<0, Sum>())::type;
template <class F, class Sum, class T>
using TakenValue =
    typename decltype(TraitsOf<F, Sum, T>::template Taken<1, std::remove_cvref_t<T>>())::type;

// Returns false after one static_assert has said why F cannot add a T to a Sum.
template <SumType kType, class F, class Sum, class T>
consteval bool CheckFold() {
  constexpr bool callable = std::is_invocable_v<F&, Sum&, T&>;
  static_assert(callable,
                "This function must take the sum, which has the type of its zero or first value, "
                "and then what is added to it");
  if constexpr (callable) {
    using Result = FoldResult<F, Sum, T>;
    constexpr bool copy = TraitsOf<F, Sum, T>::TakesCopy();
    constexpr bool cut = CutsFractions<Result, Sum>();
    constexpr bool cut_by_parameter =
        CutsFractions<Sum, TakenSum<F, Sum, T>>() ||
        CutsFractions<std::remove_cvref_t<T>, TakenValue<F, Sum, T>>();
    constexpr bool lost = copy && !std::is_constructible_v<Sum, Result>;
    static_assert(!cut || kType != SumType::kOfZero,
                  "The sum has the type of its zero, which would cut off the fractions: write 0.0");
    static_assert(
        !cut || kType != SumType::kOfFirstValue,
        "The sum has the type of its first value, which would cut off the fractions: make "
        "that a double");
    static_assert(cut || !cut_by_parameter,
                  "This function takes an integer where it is given a number with fractions, which "
                  "would be cut off: take a double");
    static_assert(cut || cut_by_parameter || !lost,
                  "This function changes only its copy of the sum: return it, or take it as Sum&");
    return !cut && !cut_by_parameter && !lost;
  }
  return false;
}

template <class F, class Sum, class T>
void CheckArgumentsFit(const Sum& sum, const std::remove_reference_t<T>& value) {
  CheckFits<TakenSum<F, Sum, T>, true>(sum);
  CheckFits<TakenValue<F, Sum, T>, true>(value);
}

template <class Sum, class Result>
void AssignSum(Sum& sum, Result&& result) {
  CheckFits<Sum>(result);
  if constexpr (std::is_same_v<Result, Sum&> || std::is_same_v<Result, Sum>) {
    sum = std::forward<Result>(result);
  } else {
    sum = Sum(std::forward<Result>(result));  // A view may point into the old sum.
  }
}

template <SumType kType = SumType::kOfZero, class F, class Sum, class T>
void FoldInto(F&& function, Sum& sum, T&& value) {
  if constexpr (CheckFold<kType, F, Sum, T>()) {
    using Result = FoldResult<F, Sum, T>;
    constexpr bool in_place = !requires { function(std::move(sum), value); };
    // Such a function says whether it has done something, as the insert of a set does.
    constexpr bool flag = in_place && std::is_same_v<Result, bool> && !std::is_same_v<Sum, bool>;
    CheckArgumentsFit<F, Sum, T>(sum, value);
    if constexpr (flag && std::is_integral_v<Sum>) {
      // Here the bool may be the new sum, as in `return a || b`, and only the call shows which.
      const Sum before = sum;
      const auto result = static_cast<Sum>(function(sum, value));
      if (sum != before && sum != result) [[unlikely]] {
        throw LostSum("a function changes its sum and also returns a bool: return nothing");
      }
      sum = result;
    } else if constexpr (flag || !std::is_constructible_v<Sum, Result>) {
      function(sum, value);
    } else if constexpr (in_place) {
      AssignSum(sum, function(sum, value));
    } else {
      AssignSum(sum, function(std::move(sum), value));
    }
  }
}

// A sum of Rdd::Aggregate. Its functions may return anything beside changing a `Sum&`, and programs
// count on that being dropped. So this watches for one that takes a `Sum&` and only returns.
template <class Sum>
class AggregateSum {
 public:
  AggregateSum() = default;
  explicit AggregateSum(Sum zero) : sum_(std::move(zero)) {}

  // As CheckFold.
  template <class F, class T>
  static consteval bool Check() {
    if constexpr (DropsResult<F, T>()) {
      return true;
    } else {
      return CheckFold<SumType::kOfZero, F, Sum, T>();
    }
  }

  template <class F, class T>
  void Add(F& function, T& value) {
    if constexpr (!DropsResult<F, T>()) {
      FoldInto(function, sum_, value);
    } else if constexpr (MayReturnTheSum<F, T>()) {
      if (zero_.empty()) zero_ = Encoded(sum_);
      const auto dropped = function(sum_, value);
      if (!dropped_a_sum_) dropped_a_sum_ = Encoded(Sum(dropped)) != zero_;
    } else {
      function(sum_, value);
    }
  }

  // Throws if the sum is still its zero although the function has returned other sums.
  Sum Take() {
    if (dropped_a_sum_ && Encoded(sum_) == zero_) {
      throw LostSum(
          "the function takes the sum by reference and never changed it, so what it returned would "
          "be lost: take the sum by value, or change it");
    }
    return std::move(sum_);
  }

 private:
  template <class F, class T>
  static consteval bool DropsResult() {
    if constexpr (std::is_invocable_v<F&, Sum&, T&> && !std::is_invocable_v<F&, Sum, T&>) {
      using Result = FoldResult<F, Sum, T>;
      return !std::is_void_v<Result> &&
             !(TraitsOf<F, Sum, T>::kGeneric && std::is_same_v<Result, Sum>);
    } else {
      return false;
    }
  }
  template <class F, class T>
  static consteval bool MayReturnTheSum() {
    using Result = std::remove_cv_t<std::invoke_result_t<F&, Sum&, T&>>;
    if (std::is_reference_v<Result> || std::is_same_v<Result, bool>) return false;
    return TraitsOf<F, Sum, T>::kGeneric ? std::is_convertible_v<Result, Sum>
                                         : std::is_same_v<Result, Sum>;
  }

  Sum sum_{};
  std::string zero_;
  bool dropped_a_sum_ = false;
};

// Runs the part of an action that merges sums in the program.
template <class Merge>
auto CatchingLostSum(const char* action, Merge merge) -> decltype(merge()) {
  try {
    return merge();
  } catch (const LostSum& error) {
    return AbortedError(std::string(action) + ": " + error.what());
  }
}

}  // namespace tusk::rdd
