tusk_library(common_regex SRCS character_set.cc matcher.cc named_classes.cc parser.cc plain_patterns.cc
                               translation.cc tree.cc uncertain_groups.cc unicode_blocks.cc
             DEPS pcre2)
