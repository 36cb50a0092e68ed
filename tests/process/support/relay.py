"""Forwards TCP connections on loopback, as a router does that translates addresses."""
import contextlib
import socket
import threading
from collections.abc import Iterable, Iterator


def _shut_down(ends: Iterable[socket.socket]) -> None:
    for end in ends:
        with contextlib.suppress(OSError):
            end.shutdown(socket.SHUT_RDWR)


class Relay:
    def __init__(self, port: int, target: str) -> None:
        self.address, self.target, self.passed = f'127.0.0.1:{port}', target, 0
        self.listener = socket.create_server(('127.0.0.1', port), backlog=128)
        self._ends: set[socket.socket] = set()
        self._is_interrupted = False
        threading.Thread(target=self._serve, daemon=True).start()

    def close(self) -> None:
        """Accepts no further connections."""
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    @contextlib.contextmanager
    def interrupted(self) -> Iterator[None]:
        """Closes every connection, and each new one during the block."""
        self._is_interrupted = True
        _shut_down(self._ends.copy())
        yield
        self._is_interrupted = False

    def _forward(self, source: socket.socket, target: socket.socket) -> None:
        self._ends.add(source)
        with contextlib.suppress(OSError):
            while not self._is_interrupted and (data := source.recv(1 << 16)):
                target.sendall(data)
        _shut_down((source, target))
        self._ends.discard(source)

    def _serve(self) -> None:
        while True:
            try:
                caller, _ = self.listener.accept()
            except OSError:
                return

            host, port = self.target.rsplit(':', 1)
            try:
                answerer = socket.create_connection((host, int(port)))
            except OSError:
                caller.close()
                continue

            self.passed += 1
            for ends in ((caller, answerer), (answerer, caller)):
                threading.Thread(target=self._forward, args=ends, daemon=True).start()
