// The jobs. Each is replayed, so its queries and mails are steps. With `mayFail`, a job that fails
// or is cancelled calls no operator.
import { signal, workflow } from 'pawl-sdk';

import type { Plan } from './db.js';
import { convertPage, countPages, deleteUnconverted, publish, sendMail } from './steps.js';

export const DAY = 86_400_000;
export const QUIET_MS = Number(process.env.QUIET_MS ?? 600_000);

export interface Progress {
  done: number;
  total?: number;
  error?: string;
}

export const convert = workflow(
  'convert',
  '1.0.0',
  async (ctx, { documentId }: { documentId: string; teamId: string; plan: Plan }) => {
    const progress: Progress = { done: 0 };
    ctx.expose(() => progress);
    try {
      progress.total = await countPages(documentId);
      for (; progress.done < progress.total; progress.done++) {
        await convertPage({ documentId, number: progress.done + 1 });
      }
      await publish(documentId);
    } catch (error) {
      progress.error = 'The document was not converted.';
      throw error;
    }
  },
  {
    mayFail: true,
    runLimit: { key: '.teamId', eachRunningFrom: '{free: 1, pro: 2, business: 10}[.plan]' },
  },
);

export const uploaded = signal<string>('uploaded');

/** Sends one mail when a team has stopped uploading for a while. */
export const digest = workflow(
  'digest',
  '1.0.0',
  async (_ctx, teamId: string) => {
    const documentIds = new Set([await uploaded()]);
    while (documentIds.size < 1000) {
      const next = await uploaded({ timeoutMs: QUIET_MS });
      if (next === undefined) break;
      documentIds.add(next);
    }
    await sendMail({ teamId, subject: `New documents: ${documentIds.size}` });
  },
  { mayFail: true },
);

const TRIAL_MAILS = [
  [1, 'Share your first document'],
  [6, 'Your trial ends tomorrow'],
  [7, 'Your trial has ended'],
] as const;

export const trial = workflow(
  'trial',
  '1.0.0',
  async (ctx, teamId: string) => {
    const start = ctx.now.getTime();
    for (const [day, subject] of TRIAL_MAILS) {
      await ctx.sleepUntil(new Date(start + day * DAY));
      await sendMail({ teamId, subject });
    }
  },
  { mayFail: true },
);

export const purge = workflow(
  'purge',
  '1.0.0',
  (ctx) => deleteUnconverted(new Date(ctx.now.getTime() - 7 * DAY).toISOString()),
  { mayFail: true, schedule: { cron: '0 3 * * *', overlap: 'skip' } },
);

export const workflows = [convert, digest, trial, purge];
