// An order as a function. Replace the log lines with calls to your services.
import { signal, type Step, step, Worker, type WorkerOptions, workflow } from 'pawl-sdk';

interface Cart {
  item: string;
  amount: number;
  address: string;
}

// Stands in for the bank, which charges once for each key.
export const payments = new Map<string, number>();

function record({ workflowId, type, input }: Step<unknown>): void {
  console.log(`${workflowId}: ${type} ${JSON.stringify(input)}`);
}

// An attempt that hangs for this long is retried. The wait for a worker does not count.
const attemptTimeoutMs = 30_000;

// A compensation receives the `input` and `output` of its step.
const release = step('release', record);
const refund = step('refund', record);
const reserve = step<string, void>('reserve', record, { compensate: release, attemptTimeoutMs });
const charge = step(
  'charge',
  (payment: Step<number>) => {
    // A step can arrive twice with the same key, so the bank charges once. An order that is
    // placed again has another key, and is paid again.
    const key = payment.idempotencyKey;
    payments.set(key, payment.input);
    record(payment);
    return key;
  },
  { compensate: refund, attemptTimeoutMs },
);
// The point of no return: a cancel waits for the shipment, which makes the order final.
const ship = step(
  'ship',
  (parcel: Step<string>) => {
    record(parcel);
    return { shippedTo: parcel.input };
  },
  { attemptTimeoutMs, commit: 'workflow' },
);
export const steps = [reserve, charge, ship];
export const approved = signal('approved');
const approvalTimeMs = 2 * 24 * 60 * 60 * 1000;

// The function is replayed, so effects and clocks belong in steps.
export const order = workflow('order', '1.0.0', async (ctx, cart: Cart) => {
  await reserve(cart.item);
  await charge(cart.amount);
  if (cart.amount > 40 && (await approved({ timeoutMs: approvalTimeMs })) === undefined) {
    await ctx.compensate();
    return { expired: true };
  }

  return await ship(cart.address);
});

export function createWorker(options?: WorkerOptions): Worker {
  return new Worker({ ...options, workflows: [order], steps });
}
