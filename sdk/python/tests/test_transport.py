"""What a reverse proxy in front of the gateway can do, against both clients."""
import asyncio
import http.server
import ssl
import subprocess
import threading

import pytest

from pawl import AsyncClient, Client, PawlError

OK = b"HTTP/1.1 200 OK\r\n"


class Canned(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.paths.append(self.path)
        self.wfile.write(self.server.response)

    def log_message(self, *_):
        pass


@pytest.fixture
def server():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Canned) as server:
        server.paths, server.response = [], OK + b"Content-Length: 2\r\n\r\n{}"
        server.url = f"http://127.0.0.1:{server.server_port}"
        server.start = threading.Thread(target=server.serve_forever, args=(0.01,)).start
        yield server
        server.shutdown()


@pytest.fixture(params=[Client, AsyncClient])
def post(request):
    def post(url, **settings):
        answer = request.param(url, token="t", **settings).request("POST", "/v1/x")
        return asyncio.run(answer) if request.param is AsyncClient else answer
    return post


@pytest.mark.parametrize("response", [
    OK + b'Transfer-Encoding: chunked\r\n\r\n3;x=y\r\n{"a\r\n5\r\n":"B"\r\n1\r\n}\r\n0\r\n\r\n',
    b"HTTP/1.1 100 Continue\r\n\r\n" + OK + b'content-length: 9\r\n\r\n{"a":"B"}',
    b'HTTP/1.0 200 OK\r\n\r\n{"a":"B"}',
], ids=["chunked", "continue", "until-close"])
def test_response_framing_and_a_path_prefix(server, post, response):
    server.response = response
    server.start()
    assert post(f"{server.url}/pawl/") == {"a": "B"}
    assert server.paths == ["/pawl/v1/x"]


@pytest.mark.parametrize(("response", "outcome"), [
    (OK + b"\r\n<html>", "unknown"), (b"HTTP/1.1 302 Found\r\n\r\n", "none"),
], ids=["page", "redirect"])
def test_a_server_that_is_no_gateway(server, post, response, outcome):
    server.response = response
    server.start()
    with pytest.raises(PawlError, match="without an answer of the pawl API") as failure:
        post(server.url)
    assert (failure.value.outcome, len(server.paths)) == (outcome, 1)


def test_an_accepted_request_keeps_its_outcome(server, post):
    server.response = b'HTTP/1.0 424 Failed\r\n\r\n{"code":"WORKFLOW_FAILED","outcome":"accepted"}'
    server.start()
    with pytest.raises(PawlError) as failure:
        post(server.url)
    assert (failure.value.outcome, len(server.paths)) == ("accepted", 1)


def test_tls(server, post, tmp_path):
    pem = tmp_path / "server.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", pem, "-out", pem],
                   check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.start()
    url = server.url.replace("http", "https")
    assert post(url, tls=ssl.create_default_context(cafile=pem)) == {}
    with pytest.raises(PawlError, match="certificate verify failed") as failure:
        post(url, timeout=3600)
    assert failure.value.outcome == "none"
