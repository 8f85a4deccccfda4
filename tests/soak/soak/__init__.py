"""Judges sequences of edits by real connections. tests/soak/README.md describes the requirements."""


def seeds_in(word):
    bounds = [int(number) for number in word.split("-")]
    return range(bounds[0], bounds[-1] + 1)
