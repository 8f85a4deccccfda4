"""A configuration as a tree. A place in it is a tuple of keys and list indexes."""
import re


def as_list(value):
    return value if isinstance(value, list) else [value]


def walk(value, place=()):
    """Yields (place, value) for everything below a value, parents first."""
    for key, child in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield (*place, key), child
        yield from walk(child, (*place, key))


def at(value, place):
    """Returns the value at a place, or None."""
    try:
        for key in place:
            value = value[key]
    except (KeyError, IndexError, TypeError):
        return None
    return value


def differences(before, after, place=()):
    """Returns the places that differ. A list counts as one value, and a table that only one side has counts by its keys."""
    if before == after:
        return []
    if not all(isinstance(side, dict | None) for side in (before, after)):
        return [place]
    before, after = before or {}, after or {}
    return [each for key in before | after for each in differences(before.get(key), after.get(key), (*place, key))] or [place]


def word(name):
    """Matches a name where it is not part of a longer one: `web` in `web/web1` and `@web`, but not in `web1`."""
    return re.compile(rf"(?<![\w.]){re.escape(name)}(?![\w.])")


def references(configuration, place):
    """Returns the places outside a named table whose strings contain its name."""
    pattern = word(place[-1])
    return [where for where, value in walk(configuration)
            if isinstance(value, str) and pattern.search(value) and where[:len(place)] != place
            and where[-1] not in ("name", "moved", "description", "dns-name", "physnet")]


def dotted(place):
    return ".".join(f'"{key}"' if "." in str(key) else str(key) for key in place)
