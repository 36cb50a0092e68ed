// Uses the routes as a customer does, and then checks the database. Chaos can cancel any job.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { promisify } from 'node:util';

import { eq, inArray } from 'drizzle-orm';
import { PawlError } from 'pawl-sdk';

import { app, client } from './app.js';
import { db, documents, mails, pages, pool } from './db.js';
import { DAY, type Progress } from './jobs.js';

const hasChaos = 'PAWL_CHAOS_WAIT_SOCKET' in process.env;
const server = app.listen(0, '127.0.0.1');
await once(server, 'listening');

async function request(method: string, path: string, body?: string): Promise<Response> {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch(url, { method, headers, ...(body && { body }) });
  assert.ok(response.ok, `${method} ${path}: ${response.status}`);
  return response;
}

/** Waits for a job, and returns whether it has ended as expected instead of being cancelled. */
async function endsAs(expected: string, id: string): Promise<boolean> {
  const job = client.workflow(id);
  let status;
  do {
    await job.result().catch((error: unknown) => {
      if (!(error instanceof PawlError && error.code === 'WORKFLOW_FAILED')) throw error;
    });
    ({ status } = await job.show());
  } while (status === 'running' || status === 'waiting'); // A late upload starts another digest.

  assert.ok(status === expected || (hasChaos && status === 'cancelled'), `${id} is ${status}`);
  return status === expected;
}

await test('the jobs keep the books, and call no operator', async (t) => {
  t.after(() => {
    server.close();
    server.closeAllConnections();
    return pool.end();
  });
  const team = randomUUID();
  const ids = [1, 2, 3, 4].map((number) => `${team}-${number}`);
  const [corrupt, withdrawn] = [`${team}-corrupt`, `${team}-withdrawn`];
  const upload = (id: string, text: string) =>
    request('PUT', `/teams/${team}/documents/${id}`, text);
  const choose = (plan: string) =>
    request('PUT', `/teams/${team}`, JSON.stringify({ email: `${team}@example.com`, plan }));

  await choose('free');
  await upload(withdrawn, `%DOC${'\f'.repeat(1000)}`);
  await Promise.all([...ids, ...ids].map((id) => upload(id, '%DOCone\ftwo')));
  await upload(corrupt, 'garbage');
  await request('DELETE', `/documents/${withdrawn}/conversion`);
  await endsAs('cancelled', `convert-${withdrawn}`);

  const converted: string[] = [];
  for (const id of ids) if (await endsAs('completed', `convert-${id}`)) converted.push(id);
  if (await endsAs('faulted', `convert-${corrupt}`)) {
    const shown = (await (await request('GET', `/documents/${corrupt}`)).json()) as Progress;
    assert.equal(shown.error, 'The document was not converted.');
  }

  await choose('pro');
  await endsAs('cancelled', `trial-${team}`);
  const isMailed = await endsAs('completed', `digest-${team}`);

  await db
    .update(documents)
    .set({ uploadedAt: new Date(Date.now() - 8 * DAY) })
    .where(eq(documents.teamId, team));
  const nightly = await client.schedule('purge').trigger();
  const isPurged = await endsAs('completed', nightly.id);
  await promisify(execFile)('pawl', ['chaos', 'wait']);

  // Each page was written once, and the free plan converted one document at a time.
  const written = await db
    .select()
    .from(pages)
    .where(inArray(pages.documentId, converted))
    .orderBy(pages.id);
  assert.deepEqual(
    written.map(({ html }) => html),
    converted.flatMap(() => ['<p>one</p>', '<p>two</p>']),
  );

  // Every upload is in one mail, unless the mail's job was cancelled.
  const sent = await db
    .select()
    .from(mails)
    .where(eq(mails.recipient, `${team}@example.com`));
  const count = sent.reduce((sum, { subject }) => sum + Number(subject.split(': ')[1]), 0);
  assert.ok(hasChaos ? count <= 6 && (count > 0 || !isMailed) : count === 6, `${count} uploads`);

  const kept = await db.select().from(documents).where(eq(documents.teamId, team));
  assert.ok(!isPurged || kept.every(({ isReady }) => isReady));
  assert.ok(converted.every((id) => kept.some((each) => each.id === id)));

  for await (const { workflowId } of client.search('@unsettled = true or status = paused')) {
    assert.fail(`${workflowId} needs an operator`);
  }
});
