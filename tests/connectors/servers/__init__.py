"""Real servers on loopback, for tests and benchmarks. tests/compat/install.sh fetches them."""
