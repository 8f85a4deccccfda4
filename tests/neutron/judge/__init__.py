"""Compares `kiln serve` with a real Neutron. README.md in the parent directory describes how."""
