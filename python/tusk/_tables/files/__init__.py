"""Folders of files as tables: file systems, listings, scans, writes and their commits."""
