"""What runs in the Python workers. docs/design/python.md shows how they fit into a runner."""
