import { Worker } from 'pawl-sdk';

import { pool } from './db.js';
import { workflows } from './jobs.js';
import { steps } from './steps.js';

await new Worker({ workflows, steps }).run();
await pool.end();
