"""An HTTP proxy on loopback that opens tunnels only to the servers of a test."""
import contextlib
import http.server
import socket
import threading


def relay(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)


class TunnelProxy:
    """`routes` maps a requested HOST:PORT to the address of a server; any other gets 502.
    `authorization` is the required Proxy-Authorization, or None. `tls` is an ssl.SSLContext."""

    def __init__(self, test, authorization=None, tls=None):
        self.routes, self.requested, self.authorization = {}, [], authorization
        proxy = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_CONNECT(self):
                proxy.requested.append(self.path)
                if self.headers['Proxy-Authorization'] != proxy.authorization:
                    self.send_error(407)
                elif self.path not in proxy.routes:
                    self.send_error(502)
                else:
                    self.tunnel(proxy.routes[self.path])

            def tunnel(self, address):
                with socket.create_connection(address) as upstream:
                    self.send_response(200)
                    self.send_header('X-Proxy', 'yes')
                    self.end_headers()
                    threading.Thread(target=relay, args=(self.connection, upstream),
                                     daemon=True).start()
                    relay(upstream, self.connection)

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        test.defer(server.server_close)
        test.defer(server.shutdown)
        self.url = f'{"https" if tls else "http"}://127.0.0.1:{server.server_port}'
