tusk_example(wordcount word_count.cc)
tusk_example(wordcount-uncombined uncombined.cc)
