"""Sends events with the official Python SDK. It runs in build/tools/cloudevents.

Usage: send.py URL API MODE, with PAWL_TOKEN, and a JSON list of events on standard input.
"""
import base64
import http.client
import json
import os
import sys
import urllib.parse

from cloudevents.core.bindings import http as binding
from cloudevents.core.v1.event import CloudEvent
from cloudevents.v1 import conversion
from cloudevents.v1.http import CloudEvent as LegacyEvent

url, api, mode = urllib.parse.urlsplit(sys.argv[1]), sys.argv[2], sys.argv[3]
for attributes in json.load(sys.stdin):
    data = attributes.pop('data', None)
    if 'data_base64' in attributes:
        data = base64.b64decode(attributes.pop('data_base64'))
    if api == 'core':
        message = getattr(binding, f'to_{mode}_event')(CloudEvent(attributes, data))
        headers, body = message.headers, message.body
    else:
        headers, body = getattr(conversion, f'to_{mode}')(LegacyEvent(attributes, data))
    connection = http.client.HTTPConnection(url.netloc)
    connection.request('POST', url.path, body,
                       {**headers, 'Authorization': f'Bearer {os.environ["PAWL_TOKEN"]}'})
    print(connection.getresponse().read().decode().strip())
