// The job of scripts/bench production, which is the same on every system: the orders, the three
// steps, and the client's loop. The file of each system has only the calls of its SDK.
// Usage of such a file: node FILE worker|client SETTINGS_AS_JSON
import { randomUUID } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

export const role = process.argv[2];
export const settings = JSON.parse(process.argv[3]);

const LIGHT_CONCURRENCY = 16;
const LINE_BYTES = 152;
// By default, an order has about 2 kB.
const LINES_PER_ORDER = settings.orderBytes ? Math.round(settings.orderBytes / LINE_BYTES) : 11;
const COUNTRIES = 'DE DE DE US US FR GB CH AT NL IT ES PL SE JP BR'.split(' ');
const CHANNELS = ['web', 'web', 'app', 'store'];
const WORDS = `steel oak linen copper glass cotton wool ceramic red blue green black white small
  large wide lamp chair table shelf cable kettle towel jacket brush filter hinge`.split(/\s+/);

export const below = (limit) => Math.floor(Math.random() * limit);
const choose = (items) => items[below(items.length)];
const words = (count) => Array.from({ length: count }, () => choose(WORDS)).join(' ');

const LINES = Array.from({ length: 16384 }, () => ({
  lineId: randomUUID().slice(0, 18),
  sku: `SKU-${below(1e6)}`,
  name: words(4),
  category: choose(WORDS),
  unitPrice: below(30000) / 100,
  taxRate: 0.19,
  quantity: 1 + below(4),
}));

function makeOrder(orderId) {
  const customer = Math.floor(200000 * Math.random() ** 2);
  return {
    orderId,
    customer: `c-${customer}`,
    country: choose(COUNTRIES),
    channel: choose(CHANNELS),
    total: below(200000) / 100,
    address: { street: words(2), zip: `${below(1e5)}`, email: `u${customer}@example.com` },
    note: words(7),
    lines: Array.from({ length: LINES_PER_ORDER }, () => choose(LINES)),
  };
}

/** The first step adds to its input, the second returns a new order, and the last a receipt. */
const usualSteps = {
  enrich: (order) => ({ ...order, risk: { score: below(100), check: randomUUID() } }),
  quote: (order) => ({ ...makeOrder(order.orderId), risk: order.risk }),
  receipt: (order) => ({ receipt: randomUUID(), orderId: order.orderId, risk: order.risk }),
};

/** With `orderBytes`, every step returns the whole order, and so does the workflow. */
const passingSteps = {
  enrich: usualSteps.enrich,
  quote: (order) => ({ ...order, total: below(200000) / 100 }),
  receipt: (order) => ({ ...order, receipt: randomUUID() }),
};

export const steps = settings.orderBytes ? passingSteps : usualSteps;

/**
 * Runs the load. `execute(namespace, order)` starts a workflow with the order's ID, and returns
 * its result. Prints a line of JSON before and after the measurement, and one at the end.
 */
export async function load(execute) {
  const print = (figures) => process.stdout.write(`${JSON.stringify(figures)}\n`);
  let [started, completed, latencies] = [0, 0, []];

  async function keepOpen(concurrency, shouldContinue) {
    const repeat = async () => {
      while (shouldContinue()) {
        const [order, begin] = [makeOrder(randomUUID()), performance.now()];
        started++;
        const result = await execute(choose(settings.namespaces), order);
        if (result.orderId !== order.orderId || !result.receipt || !result.risk) {
          throw new Error(`wrong result: ${JSON.stringify(result)}`);
        }
        completed++;
        latencies.push(performance.now() - begin);
      }
    };
    await Promise.all(Array.from({ length: concurrency }, repeat));
  }

  /** Returns once the shortest warm-up has passed and the rate has stopped rising. */
  async function warmUp() {
    const { warmUpSeconds, periodSeconds, steadyGrowthMax } = settings;
    for (let [seconds, previous] = [periodSeconds, 0]; ; seconds += periodSeconds) {
      const before = completed;
      await sleep(periodSeconds * 1000);
      const count = completed - before;
      if (seconds >= warmUpSeconds && count <= steadyGrowthMax * previous) return;
      previous = count;
    }
  }

  // Every workflow of the light load finishes first, so no part of a server is still starting.
  const lightConcurrency = Math.min(LIGHT_CONCURRENCY, settings.concurrency);
  await keepOpen(lightConcurrency, () => started < settings.lightRuns);
  await keepOpen(settings.concurrency, () => started < settings.lightRuns + settings.runs);

  let isMeasuring = settings.seconds > 0;
  const full = keepOpen(settings.concurrency, () => isMeasuring);
  if (isMeasuring) {
    await warmUp();
    latencies = [];
    print({ completed });
    await sleep(settings.seconds * 1000);
    isMeasuring = false;
    const sorted = Float64Array.from(latencies).sort();
    const percentile = (share) => sorted[Math.floor((sorted.length - 1) * share)];
    print({ completed, p50_ms: percentile(0.5), p99_ms: percentile(0.99) });
  }
  await full;
  print({ completed });
  process.exit(0);
}
