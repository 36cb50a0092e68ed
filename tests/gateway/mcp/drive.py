"""Lists the tools with the official Python client, and makes the calls on standard input."""

import asyncio
import json
import sys

import httpx2
from mcp import Client, MCPError
from mcp.client.streamable_http import streamable_http_client


def plain(model):
    return model.model_dump(mode='json', by_alias=True, exclude_none=True)


async def call(client, name, arguments):
    try:
        return plain(await client.call_tool(name, arguments))
    except MCPError as error:
        return {'code': error.code}


async def main(job, mode):
    async with (
        httpx2.AsyncClient(headers=job['headers'], timeout=60) as http,
        Client(streamable_http_client(job['url'], http_client=http), mode=mode) as client,
    ):
        return {
            'version': client.protocol_version,
            'tools': plain(await client.list_tools())['tools'],
            'results': [await call(client, *each) for each in job['calls']],
        }


print(json.dumps(asyncio.run(main(json.load(sys.stdin), sys.argv[1]))))
