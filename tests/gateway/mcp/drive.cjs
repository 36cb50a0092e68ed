// Lists the tools with the official TypeScript client, and makes the calls on standard input.
const { readFileSync } = require('node:fs');
const { Client } = require('@modelcontextprotocol/sdk/client/index.js');
const {
  StreamableHTTPClientTransport,
} = require('@modelcontextprotocol/sdk/client/streamableHttp.js');

async function main({ url, headers, calls }) {
  const transport = new StreamableHTTPClientTransport(new URL(url), { requestInit: { headers } });
  const client = new Client({ name: 'test', version: '1.0.0' });
  client.onerror = (error) => {
    if (error.name === 'AbortError') return;
    console.error(error);
    process.exitCode = 1;
  };
  await client.connect(transport);
  await client.ping();
  const { tools } = await client.listTools();
  const results = [];
  for (const [name, args] of calls) {
    results.push(await client.callTool({ name, arguments: args }).catch(({ code }) => ({ code })));
  }
  console.log(JSON.stringify({ version: transport.protocolVersion, tools, results }));
  await client.close();
}

main(JSON.parse(readFileSync(0, 'utf8')));
