"""Reduces a configuration that shows a fault."""
import copy


def places(value, path=()):
    """Yields the path of each key and list element, outer ones first."""
    children = list(value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else [])
    yield from ((*path, key) for key, _ in reversed(children))
    for key, child in reversed(children):
        yield from places(child, (*path, key))


def without(value, path):
    """Returns a copy without this place, or None if it is already gone."""
    holder = smaller = copy.deepcopy(value)
    try:
        for key in path[:-1]:
            holder = holder[key]
        del holder[path[-1]]
    except LookupError:
        return None
    return smaller


def shrink(configuration, shows_fault):
    """Removes parts for as long as shows_fault(configuration) stays true. The addresses of the remaining ports stay."""
    while True:
        before = configuration
        for path in list(places(configuration)):
            smaller = None if path[0] == "cluster" or path[-1] == "ip" else without(configuration, path)
            if smaller is not None and shows_fault(smaller):
                configuration = smaller
        if configuration == before:
            return configuration
