"""Real nginx and HAProxy in front of a gateway, set up as docs/reference/gateway.md describes.

In addition, nginx requires a User-Agent and compresses, and HAProxy sends early hints.
"""
import os
import urllib.parse

import pytest

from cluster import ROOT, listens, wait_until

# One process each, so that it ends with the case.
NGINX = """
daemon off; master_process off; pid nginx-{port}.pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path temp; proxy_temp_path temp;
    fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
{text}
}}
"""
CONFIGURATIONS = {
    'nginx': """
    client_max_body_size 100m;
    gzip on; gzip_types application/json application/problem+json;
    upstream gateways {{ server {backend} max_fails=0; keepalive 16; }}
    server {{
        listen {address};
        if ($http_user_agent = '') {{ return 403; }}
        location / {{
            proxy_pass http://gateways;
            proxy_http_version 1.1;
            proxy_set_header Connection '';
            proxy_set_header Host $http_host;
            proxy_read_timeout {timeout_s}s;
        }}
    }}
""",
    'haproxy': """
global
    maxconn 256
    nbthread 1
listen gateways
    mode http
    bind {address}
    retries 0
    timeout connect 60s
    timeout client 360s
    timeout server {timeout_s}s
    http-request early-hint Link "</a.css>; rel=preload"
    server gateway {backend}
""",
}
ROUTES = ['direct', *(pytest.param(name, marks=pytest.mark.integration) for name in CONFIGURATIONS)]


def behind(test, route, url, timeout_s=360):
    """Start the proxy that `route` names in front of `url`, and return the URL for clients."""
    if route == 'direct':
        return url
    address = test.unused_address()
    return start_proxy(test, route, address, CONFIGURATIONS[route].format(
        address=address, backend=urllib.parse.urlsplit(url).netloc, timeout_s=timeout_s))


def start_proxy(test, route, address, text):
    """Return the proxy's URL. For nginx, `text` is the content of the `http` block."""
    program, port = f'{ROOT}/build/tools/{route}', address.rpartition(':')[2]
    assert os.access(program, os.X_OK), f'{route} is missing; scripts/install --tests installs it'
    name = f'{route}-{port}'
    text = NGINX.format(port=port, text=text) if route == 'nginx' else text
    path = test.write(f'{name}.conf', text)
    options = ['-p', test.directory, '-e', 'stderr', '-c'] if route == 'nginx' else ['-db', '-f']
    test.spawn(name, [program, *options, path])
    wait_until(f'{route} to listen', lambda: listens(address))
    return f'http://{address}'
