// The shop's payment service.
import { type Step, StepError, Worker } from 'pawl-sdk';

interface Charge {
  orderId: string;
  card: string;
  amount: number;
}

// A step can arrive twice, so payments are stored by their idempotency key.
const payments = new Map<string, { paymentId: string }>();
const refunded = new Set<string>();

const worker = new Worker();

worker.step('payment.charge', ({ input, attempt, idempotencyKey }: Step<Charge>) => {
  if (input.card === 'declined') {
    throw new StepError('the bank declined the card', {
      type: 'https://example.com/errors/card-declined',
      status: 402,
      title: 'Card declined',
      retryable: false,
    });
  }
  if (input.card === 'flaky' && attempt <= 3) {
    const title = 'Bank unavailable';
    throw new StepError('the bank did not answer', { type: 'communication', status: 503, title });
  }
  if (!payments.has(idempotencyKey)) {
    payments.set(idempotencyKey, { paymentId: `payment-${payments.size + 1}` });
    console.log(`charged ${input.amount} for ${input.orderId}`);
  }
  return payments.get(idempotencyKey);
});

worker.step('payment.refund', ({ input }: Step<{ orderId: string; paymentId: string }>) => {
  if (refunded.has(input.paymentId)) return;
  refunded.add(input.paymentId);
  console.log(`refunded ${input.paymentId} for ${input.orderId}`);
});

await worker.run();
