// The work of the jobs. A step can arrive twice, so each one is safe to repeat.
import { setTimeout } from 'node:timers/promises';

import { and, eq, lt } from 'drizzle-orm';
import { once, type Step, step, StepError, type WorkerStep } from 'pawl-sdk';

import { db, documents, mails, pages, teams } from './db.js';

const options = { attemptTimeoutMs: 60_000 };

/** Stands in for a parser. A form feed separates the pages of an upload. */
async function pagesOf(documentId: string): Promise<string[]> {
  const [document] = await db.select().from(documents).where(eq(documents.id, documentId));
  if (!document?.content.startsWith('%DOC')) {
    throw new StepError('the upload is not a document', { status: 422 }); // This is not retried.
  }

  await setTimeout(100);
  return document.content.slice('%DOC'.length).split('\f');
}

export const countPages = step(
  'document.count',
  async ({ input }: Step<string>) => (await pagesOf(input)).length,
  options,
);

export const convertPage = step(
  'document.convert',
  async (attempt: WorkerStep<{ documentId: string; number: number }>) => {
    const { documentId, number } = attempt.input;
    const text = (await pagesOf(documentId))[number - 1];
    const html = `<p>${text.replace(/[&<]/g, (each) => `&#${each.charCodeAt(0)};`)}</p>`;

    await once(db, attempt, async (tx) => {
      await tx.insert(pages).values({ documentId, number, html });
    });
  },
  options,
);

export const publish = step(
  'document.publish',
  async ({ input }: Step<string>) => {
    await db.update(documents).set({ isReady: true }).where(eq(documents.id, input));
  },
  options,
);

export const deleteUnconverted = step(
  'document.purge',
  async ({ input: before }: Step<string>) => {
    const isOld = lt(documents.uploadedAt, new Date(before));
    await db.delete(documents).where(and(eq(documents.isReady, false), isOld));
  },
  options,
);

export const sendMail = step(
  'mail.send',
  async ({ input, idempotencyKey: key }: Step<{ teamId: string; subject: string }>) => {
    const [team] = await db.select().from(teams).where(eq(teams.id, input.teamId));
    const mail = { key, recipient: team.email, subject: input.subject };
    await db.insert(mails).values(mail).onConflictDoNothing();
  },
  options,
);

export const steps = [countPages, convertPage, publish, deleteUnconverted, sendMail];
