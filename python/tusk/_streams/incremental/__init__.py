"""Runs the plan of a streaming DataFrame one batch at a time, and keeps its state between batches."""
