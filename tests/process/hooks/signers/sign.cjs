// Signs deliveries with the providers' own libraries. Reads one JSON request per line, and prints
// the headers for each.
const readline = require('node:readline');
const { createRequire } = require('node:module');
const { pathToFileURL } = require('node:url');

const installed = createRequire(`${process.argv[2]}/`);

async function headersOf({ scheme, secret, body, id, time }) {
  if (scheme === 'standard') {
    const { Webhook } = installed('standardwebhooks');
    const signature = new Webhook(secret).sign(id, new Date(time * 1000), body);
    return { 'webhook-id': id, 'webhook-timestamp': `${time}`, 'webhook-signature': signature };
  }
  if (scheme === 'stripe') {
    const { webhooks } = installed('stripe');
    const header = webhooks.generateTestHeaderString({ payload: body, secret, timestamp: time });
    return { 'Stripe-Signature': header };
  }
  const path = `${process.argv[2]}/node_modules/@octokit/webhooks-methods/dist-node/index.js`;
  const { sign } = await import(pathToFileURL(path).href);
  return { 'X-Hub-Signature-256': await sign(secret, body), 'X-GitHub-Delivery': id };
}

async function main() {
  for await (const line of readline.createInterface({ input: process.stdin }))
    console.log(JSON.stringify(await headersOf(JSON.parse(line))));
}

main();
