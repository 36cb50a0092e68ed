"""HTTP requests from the test's machine."""
import http.client
import json
import urllib.parse

from cluster import DEADLINE_S, Failed
from gateway import Response


def request(url, body=None, tls=None, **headers):
    """Sends a GET, or a POST if there is a body. A status of 400 or more is a failure."""
    parts = urllib.parse.urlsplit(url)
    if parts.scheme == 'https':
        connection = http.client.HTTPSConnection(parts.netloc, timeout=DEADLINE_S, context=tls)
    else:
        connection = http.client.HTTPConnection(parts.netloc, timeout=DEADLINE_S)
    if body is not None:
        body, headers['Content-Type'] = json.dumps(body), 'application/json'
    try:
        connection.request('GET' if body is None else 'POST',
                           parts._replace(scheme='', netloc='').geturl(), body, headers)
        response = Response(connection.getresponse(), url)
    except OSError as error:
        raise Failed(f'{url}: {error!r}') from error
    finally:
        connection.close()
    if response.status >= 400:
        raise Failed(repr(response))
    return response


def log_in(url, token, tls=None):
    """Returns the Set-Cookie header of a console session."""
    return request(f'{url}/v1/login', {'token': token}, tls, Origin=url).headers['Set-Cookie']
