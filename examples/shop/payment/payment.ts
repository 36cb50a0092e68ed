// The shop's payment service.
import { StepError, Worker } from 'pawl-sdk';

import { type Payment, PAYMENT_CHARGE, PAYMENT_REFUND } from './order_types.js';

// A step can arrive twice, so payments are stored by their idempotency key.
const payments = new Map<string, Payment>();
const refunded = new Set<string>();

const worker = new Worker();

worker.step(PAYMENT_CHARGE, ({ input, attempt, idempotencyKey }) => {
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
  let payment = payments.get(idempotencyKey);
  if (!payment) {
    payment = { paymentId: `payment-${payments.size + 1}` };
    payments.set(idempotencyKey, payment);
    console.log(`charged ${input.amount} for ${input.orderId}`);
  }
  return payment;
});

worker.step(PAYMENT_REFUND, ({ input }) => {
  if (refunded.has(input.paymentId)) return;
  refunded.add(input.paymentId);
  console.log(`refunded ${input.paymentId} for ${input.orderId}`);
});

await worker.run();
