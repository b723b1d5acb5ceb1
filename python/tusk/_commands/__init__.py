"""The commands `tusk submit`, `tusk pyspark`, `tusk sql` and `tusk kernel`."""
