"""Waiting for a condition, with a deadline."""
import time


def wait_for(condition, what, timeout=60):
    """Returns the first true result of condition(). `what` describes it for the error, and may be a function."""
    deadline = time.monotonic() + timeout
    pause = 0.01
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {timeout} s for {what() if callable(what) else what}")
        time.sleep(pause)
        pause = min(pause * 1.5, 0.25)
    return result
