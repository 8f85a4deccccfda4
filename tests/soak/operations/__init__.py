"""Seeded operations on lab hosts whose guests send all the time. tests/soak/README.md has the requirements."""
