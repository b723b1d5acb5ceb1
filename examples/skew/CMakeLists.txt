tusk_example(skew skew.cc)
