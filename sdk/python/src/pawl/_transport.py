"""Blocking HTTP with a pool of connections."""

import http.client
import os
import selectors
import socket
from typing import Any

from pawl._gateways import Gateway, Gateways, Request, connect_error, decode, exchange_error

IDLE_CONNECTIONS_MAX = 256
CONNECT_TIMEOUT = 5.0
_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


def _is_closed(idle: socket.socket) -> bool:
    with _Selector() as selector:
        selector.register(idle, selectors.EVENT_READ)
        return bool(selector.select(0))


class Transport:
    """Safe for threads without a lock, so that a fork cannot inherit one that is held."""

    def __init__(self, gateways: Gateways) -> None:
        self.gateways = gateways
        self._pid = os.getpid()
        self._idle: dict[Gateway, list[http.client.HTTPConnection]] = {
            gateway: [] for gateway in gateways.all
        }

    def send(self, gateway: Gateway, request: Request, timeout: float) -> Any:
        """Make one attempt. Returns the decoded answer or raises PawlError."""
        connection = self._reuse(gateway) or self._connect(gateway, timeout)
        is_reusable = False
        try:
            connection.sock.settimeout(timeout)
            path, headers = gateway.prefix + request.path, self.gateways.headers(request)
            try:
                connection.request(request.method, path, request.body, headers)
            except (BrokenPipeError, ConnectionResetError):
                pass  # A server that rejects a large body responds before it has read all of it.
            response = connection.getresponse()
            body = response.read()
            is_reusable = not response.will_close
        except (OSError, http.client.HTTPException) as error:
            raise exchange_error(gateway, error) from None
        finally:
            if is_reusable and len(self._idle[gateway]) < IDLE_CONNECTIONS_MAX:
                self._idle[gateway].append(connection)
            else:
                connection.close()
        return decode(gateway, response.status, body)

    def close(self) -> None:
        for gateway in self._idle:
            while connection := self._take(gateway):
                connection.close()

    def _take(self, gateway: Gateway) -> http.client.HTTPConnection | None:
        try:
            return self._idle[gateway].pop()
        except IndexError:
            return None

    def _reuse(self, gateway: Gateway) -> http.client.HTTPConnection | None:
        if self._pid != os.getpid():
            self.close()  # Closes only the child's descriptors; the parent keeps its connections.
            self._pid = os.getpid()
        while (connection := self._take(gateway)) and _is_closed(connection.sock):
            connection.close()
        return connection

    def _connect(self, gateway: Gateway, timeout: float) -> http.client.HTTPConnection:
        timeout = min(timeout, CONNECT_TIMEOUT)
        connection = (
            http.client.HTTPSConnection(
                gateway.host, gateway.port, timeout=timeout, context=self.gateways.tls
            )
            if gateway.is_secure
            else http.client.HTTPConnection(gateway.host, gateway.port, timeout=timeout)
        )
        try:
            connection.connect()
        except OSError as error:
            connection.close()
            raise connect_error(gateway, error) from None
        return connection
