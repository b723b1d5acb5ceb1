tusk_example(pagerank page_rank.cc)
