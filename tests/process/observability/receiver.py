"""A strict OTLP/HTTP receiver on the official protobuf definitions. It runs in build/tools/otel.

Usage: receiver.py PORT RECORDS MODE [CERTIFICATE KEY]

It appends a JSON line for each request to the file RECORDS. If the file MODE exists, it says how to
answer: `status`, `type`, `message`, `rejected` spans, or the `most` spans that are not too large.
"""
import gzip
import http.server
import json
import os
import ssl
import sys
import threading

from google.rpc.status_pb2 import Status
from opentelemetry.proto.collector.trace.v1 import trace_service_pb2 as service

PROTOBUF = 'application/x-protobuf'
port, records_path, mode_path, *tls = sys.argv[1:]
lock = threading.Lock()


def attributes(pairs):
    values = {pair.key: getattr(pair.value, pair.value.WhichOneof('value')) for pair in pairs}
    assert len(values) == len(pairs), 'an attribute is repeated'
    return values


def context(message):
    assert len(message.trace_id) == 16 and any(message.trace_id), 'invalid trace id'
    assert len(message.span_id) == 8 and any(message.span_id), 'invalid span id'
    return {'trace': message.trace_id.hex(), 'id': message.span_id.hex()}


def span_of(span, resource, scope):
    assert len(span.parent_span_id) in (0, 8) and span.name and span.kind
    assert 1.6e18 < span.start_time_unix_nano <= span.end_time_unix_nano, 'invalid times'
    return {**context(span), 'parent': span.parent_span_id.hex(), 'name': span.name,
            'start': span.start_time_unix_nano, 'end': span.end_time_unix_nano,
            'attributes': attributes(span.attributes), 'scope': scope.name,
            'links': [{**context(link), **attributes(link.attributes)} for link in span.links],
            'is_error': span.status.code == span.status.STATUS_CODE_ERROR,
            'message': span.status.message, 'resource': attributes(resource.attributes)}


def spans_of(headers, body):
    assert headers['Content-Type'] == PROTOBUF
    if headers['Content-Encoding'] is not None:
        assert headers['Content-Encoding'] == 'gzip'
        body = gzip.decompress(body)
    request = service.ExportTraceServiceRequest.FromString(body)
    request.DiscardUnknownFields()
    assert request.ByteSize() == len(body), 'a field is unknown, repeated or of the wrong type'
    return [span_of(span, group.resource, scoped.scope) for group in request.resource_spans
            for scoped in group.scope_spans for span in scoped.spans]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True

    def do_POST(self):
        size = int(self.headers['Content-Length'])
        body = self.rfile.read(size)
        if len(body) < size:  # the sender was killed
            return
        mode = {}
        if os.path.exists(mode_path):
            with open(mode_path) as file:
                mode = json.load(file)
        record = {'path': self.path, 'headers': dict(self.headers), 'spans': []}
        try:
            record['spans'] = spans_of(self.headers, body)
        except Exception as error:
            record['invalid'] = repr(error)
        is_large = len(record['spans']) > mode.get('most', sys.maxsize)
        status = 413 if is_large else mode.get('status', 200)
        answer = service.ExportTraceServiceResponse()
        if status != 200:
            answer = Status(message=mode.get('message', ''))
        elif 'rejected' in mode:
            answer.partial_success.rejected_spans = mode['rejected']
            answer.partial_success.error_message = mode['message']
        record['is_accepted'] = status == 200 and 'type' not in mode
        with lock, open(records_path, 'a') as records:
            records.write(json.dumps(record) + '\n')  # one write: the receiver may be killed
        self.send_response(status)
        self.send_header('Content-Type', mode.get('type', PROTOBUF))
        self.send_header('Content-Length', str(answer.ByteSize()))
        self.end_headers()
        self.wfile.write(answer.SerializeToString())


server = http.server.ThreadingHTTPServer(('127.0.0.1', int(port)), Handler)
if tls:
    settings = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=tls[0])
    settings.load_cert_chain(*tls)
    settings.verify_mode = ssl.CERT_REQUIRED
    server.socket = settings.wrap_socket(server.socket, server_side=True)
server.serve_forever()
