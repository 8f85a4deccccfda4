"""Moves the program into namespaces of its own, so that it reaches no real network and leaves nothing behind."""
import ctypes
import os
import resource
import signal
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

CLONE_NEWNS, CLONE_NEWPID, CLONE_NEWNET = 0x20000, 0x20000000, 0x40000000
PR_SET_PDEATHSIG = 1
# A private file system in memory. Its path is short enough for Unix sockets.
SCRATCH = Path("/dev/shm")

libc = ctypes.CDLL(None, use_errno=True)
isolated = False


def call(function, *arguments):
    if getattr(libc, function)(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{function}: {os.strerror(ctypes.get_errno())}")


def die_with_parent():
    call("prctl", PR_SET_PDEATHSIG, signal.SIGKILL)


def isolate():
    """Continues as the first process of new process, mount and network namespaces. Call it before starting a thread.

    The original process only waits and passes on the exit status. When either process ends, even by SIGKILL, the kernel
    ends all processes of the namespace, and with them every interface, mount and scratch file.
    """
    global isolated
    if isolated:
        return
    sys.stdout.flush()
    sys.stderr.flush()
    call("unshare", CLONE_NEWPID)
    if child := os.fork():
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        os._exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) % 256)
    die_with_parent()
    call("unshare", CLONE_NEWNS | CLONE_NEWNET)
    subprocess.run(["sh", "-ec", f"""
        mount --make-rprivate /
        mount -t proc proc /proc
        mount -t tmpfs tmpfs /run
        mount -t tmpfs tmpfs {SCRATCH}
        ip link set lo up"""], check=True)
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(most, 65536), most))
    isolated = True


@contextmanager
def network_of(pid):
    """Puts the calling thread into the network namespace of a process. Sockets that it opens stay there."""
    with open("/proc/thread-self/ns/net") as own, open(f"/proc/{pid}/ns/net") as other:
        call("setns", other.fileno(), CLONE_NEWNET)
        try:
            yield
        finally:
            call("setns", own.fileno(), CLONE_NEWNET)
