"""Structured Streaming, by micro-batches. docs/design/streams.md follows one batch through these files."""
