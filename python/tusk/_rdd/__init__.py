"""The methods of RDD, by subject. Each class here builds on the one before it, and tusk.RDD is the last."""
