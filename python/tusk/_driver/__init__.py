"""What a SparkContext needs in the user's process to have the native driver work for it."""
