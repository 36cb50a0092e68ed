"""A DNS server on loopback that has only SRV records."""
import socket
import socketserver
import struct
import threading

A, SRV, NAME_ERROR = 1, 33, 3


def encoded(name):
    labels = [label.encode() for label in name.split('.') if label]
    return b''.join(bytes([len(label)]) + label for label in labels) + b'\0'


def record(name, kind, data):
    return name + struct.pack('!HHIH', kind, 1, 0, len(data)) + data


class NameServer:
    """`services` maps a name to a list of (priority, weight, port, target). `addresses` maps a
    target to the IPv4 address that responses include for it."""

    def __init__(self, test):
        self.services, self.addresses = {}, {}
        owner = self

        class Handler(socketserver.BaseRequestHandler):
            def handle(self):
                query, channel = self.request
                channel.sendto(owner.respond(query), self.client_address)

        server = socketserver.UDPServer(('127.0.0.1', 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        test.defer(server.server_close)
        test.defer(server.shutdown)
        self.address = f'127.0.0.1:{server.server_address[1]}'

    def respond(self, query):
        name = query[12:query.index(b'\0', 12) + 1]
        targets = next((found for known, found in self.services.items() if encoded(known) == name),
                       [])
        answers = [record(b'\xc0\x0c', SRV, struct.pack('!HHH', *numbers) + encoded(target))
                   for *numbers, target in targets]
        additional = [record(encoded(target), A, socket.inet_aton(self.addresses[target]))
                      for *_, target in targets if target in self.addresses]
        head = struct.pack('!HHHHH', 0x8580 | (0 if targets else NAME_ERROR), 1, len(answers), 0,
                           len(additional))
        return b''.join([query[:2], head, query[12:12 + len(name) + 4], *answers, *additional])
