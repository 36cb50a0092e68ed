// Sends each line of the standard input to the search of a built site, as its dialog does.
// Prints, for each, the location of the leading section of every page that was found.
// Usage: node search.cjs SITE
'use strict';

const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { runInThisContext } = require('node:vm');

async function main(site) {
  globalThis.window = globalThis;
  const scripts = readFileSync(`${site}/index.html`, 'utf8').match(/search\/\w+\.js(?=")/g);
  for (const script of [...scripts, 'search/search_index.js'])
    runInThisContext(readFileSync(`${site}/${script}`, 'utf8'), script);

  const worker = new globalThis.Worker();
  const ask = async (type, data) => {
    worker.postMessage({ type, data });
    return (await once(worker, 'message'))[0].data.data;
  };

  await ask(0, globalThis.__index);
  for (const query of readFileSync(0, 'utf8').split('\n')) {
    const { items } = await ask(2, query);
    console.log(JSON.stringify(items.map(([best]) => best.location)));
  }
}

main(process.argv[2]);
