"""Network namespaces of the calling thread. Threads and processes that it starts inherit them."""
import contextlib
import ctypes
import fcntl
import os
import socket
import struct

CLONE_NEWNET = 0x40000000
SIOCGIFFLAGS, SIOCSIFFLAGS, SIOCSIFADDR, SIOCSIFNETMASK = 0x8913, 0x8914, 0x8916, 0x891c
IFF_UP = 1

_libc = ctypes.CDLL(None, use_errno=True)


def _check(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def configure_interface(name, address=None):
    """Brings an interface up, with an address in a /24 network if one is given."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as control:
        for request, value in ((SIOCSIFADDR, address), (SIOCSIFNETMASK, '255.255.255.0')):
            if address:
                fcntl.ioctl(control, request, struct.pack(
                    '16sHH4s16x', name, socket.AF_INET, 0, socket.inet_aton(value)))
        flags = struct.unpack_from('H', fcntl.ioctl(control, SIOCGIFFLAGS,
                                                    struct.pack('16s24x', name)), 16)[0]
        fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack('16sH22x', name, flags | IFF_UP))


def open_current_network():
    """Returns a descriptor that keeps the current namespace alive."""
    return os.open('/proc/thread-self/ns/net', os.O_RDONLY | os.O_CLOEXEC)


def enter_new_network():
    """Moves to a new namespace that has only a loopback interface."""
    _check(_libc.unshare(CLONE_NEWNET))
    configure_interface(b'lo')


@contextlib.contextmanager
def private_network():
    """Runs the block in a new namespace. Yields False, and stays, without the permission for it."""
    outer = open_current_network()
    try:
        enter_new_network()
        is_private = True
    except PermissionError:
        is_private = False
    try:
        yield is_private
    finally:
        if is_private:
            _check(_libc.setns(outer, CLONE_NEWNET))
        os.close(outer)


@contextlib.contextmanager
def joined_network(descriptor):
    """Runs the block in a namespace that open_current_network() has kept alive."""
    outer = open_current_network()
    try:
        _check(_libc.setns(descriptor, CLONE_NEWNET))
        yield
    finally:
        _check(_libc.setns(outer, CLONE_NEWNET))
        os.close(outer)
