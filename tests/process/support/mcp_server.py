"""An MCP server made with the official SDK. Usage: mcp_server.py [HOST:PORT]; stdio without one."""
import os
import sys
from typing import Annotated

from mcp.server.mcpserver import Context, MCPServer
from mcp.server.mcpserver.exceptions import ToolError
from pydantic import BaseModel, Field

server = MCPServer('shop')


class Order(BaseModel):
    id: int
    note: str


@server.tool()
async def order_get(id: int, note: str, context: Context) -> Order:  # noqa: A002
    """Looks up an order."""
    await context.report_progress(1, 2)
    if id < 0:
        raise ToolError(f'no order {id} for {note}')
    return Order(id=id, note=note)


@server.tool()
def stock(region: Annotated[str, Field(json_schema_extra={'x-mcp-header': 'Region'})],
          count: Annotated[int, Field(json_schema_extra={'x-mcp-header': 'Count'})]) -> str:
    print('stock was called', file=sys.stderr, flush=True)
    return f'{count} in {region}'


@server.tool()
def caller(context: Context) -> dict[str, str]:
    """Returns the request's headers, or else the environment."""
    return dict(context.headers or os.environ)


@server.prompt()
def greet(name: str) -> str:
    return f'Greet {name}'


@server.resource('shop://hours')
def hours() -> str:
    return '9 to 5'


@server.resource('shop://towns/{name}')
def town(name: str) -> str:
    return name


if len(sys.argv) > 1:
    host, port = sys.argv[1].split(':')
    server.run('streamable-http', host=host, port=int(port))
else:
    server.run()
