"""Descriptors of processes. conda-forge builds Python for kernels without them, so its modules os
and signal do not have these two functions."""
import ctypes
import os

_libc = ctypes.CDLL(None, use_errno=True)


def _checked(result):
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def pidfd_open(pid):
    return _checked(_libc.pidfd_open(pid, 0))


def pidfd_send_signal(descriptor, number):
    _checked(_libc.pidfd_send_signal(descriptor, number, None, 0))
