# It is part of libtusk, which brings PCRE2 to the workers. A program cannot ship libraries of its own.
tusk_library(mapreduce_regex SRCS java_regex.cc DEPS common_base common_regex)
