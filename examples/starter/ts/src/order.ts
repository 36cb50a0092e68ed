// The steps of workflows/order.yaml. Replace the log lines with calls to your services.
import { type Step, StepError, Worker, type WorkerOptions } from 'pawl-sdk';

// Stands in for the bank, which charges once for each key.
export const payments = new Map<string, number>();

function record(step: Step<unknown>): void {
  console.log(`${step.workflowId}: ${step.type} ${JSON.stringify(step.input)}`);
}

function charge(step: Step<{ amount: number }>): { paymentId: string } {
  // A step can arrive twice with the same key, so the bank charges once. An order that is
  // placed again has another key, and is paid again.
  const key = step.idempotencyKey;
  payments.set(key, step.input.amount);
  record(step);
  return { paymentId: key };
}

export function ship(step: Step<{ address: string | null }>): { shippedTo: string } {
  if (!step.input.address) {
    throw new StepError('the order has no address', { type: 'validation', retryable: false });
  }
  record(step);
  return { shippedTo: step.input.address };
}

export function createWorker(options?: WorkerOptions): Worker {
  const worker = new Worker(options);
  for (const type of ['reserve', 'release', 'refund']) worker.step(type, record);
  worker.step('charge', charge);
  worker.step('ship', ship);
  return worker;
}
