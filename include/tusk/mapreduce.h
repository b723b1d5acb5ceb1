// MapReduce jobs in C++: include this and link Tusk::tusk. mapreduce/api/job.h shows a whole
// program.
#pragma once

#include "mapreduce/api/job.h"
#include "mapreduce/api/job_chain.h"
#include "mapreduce/api/words.h"
#include "mapreduce/formats/combined_input.h"
#include "mapreduce/formats/fixed_length.h"
#include "mapreduce/formats/line_inputs.h"
#include "mapreduce/formats/sequence_file.h"
#include "mapreduce/formats/text.h"
