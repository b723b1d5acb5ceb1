"""Sail's processes: starting them, asking them, and understanding their failures."""
