"""The commands `tusk submit`, `tusk pyspark` and `tusk kernel`."""
