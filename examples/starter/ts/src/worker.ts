import { createWorker } from './order.js';

console.log('serving; press Ctrl-C to stop');
await createWorker().run(); // reads PAWL_URL and PAWL_TOKEN
