"""Files and tables as the sources and sinks of streams: docs/formats/stream-files.md."""
