// Sends events with the official JavaScript SDK, which NODE_PATH locates.
// Usage: send.cjs URL MODE, with PAWL_TOKEN, and a JSON list of events on standard input.
const { readFileSync } = require('node:fs');
const { CloudEvent, emitterFor, httpTransport } = require('cloudevents');

async function main([url, mode]) {
  const emit = emitterFor(httpTransport(url), { mode });
  const headers = { Authorization: `Bearer ${process.env.PAWL_TOKEN}` };
  for (const { data_base64: base64, ...event } of JSON.parse(readFileSync(0, 'utf8'))) {
    if (base64) event.data = new Uint8Array(Buffer.from(base64, 'base64'));
    console.log((await emit(new CloudEvent(event), { headers })).body.trim());
  }
}

main(process.argv.slice(2));
