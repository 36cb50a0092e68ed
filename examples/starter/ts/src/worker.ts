import { createWorker } from './order.ts';

console.log('serving; press Ctrl-C to stop');
await createWorker().run(); // reads PAWL_URL and PAWL_TOKEN
