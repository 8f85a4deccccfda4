"""Judges sequences of edits by real connections. tests/soak/README.md describes the requirements."""
