tusk_library(common_regex SRCS character_set.cc decoding.cc matcher.cc named_classes.cc parser.cc plain_patterns.cc
                               translation.cc tree.cc uncertain_groups.cc unicode_blocks.cc
             DEPS pcre2)
tusk_library(common_linear_pattern SRCS linear_pattern.cc DEPS common_base common_regex re2lib)
