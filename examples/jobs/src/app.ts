// The routes, without authentication. A caller can repeat any of them, because each job has the ID
// of its subject. Repeating a request also repairs a crash between its row and its job.
import { eq } from 'drizzle-orm';
import express, { type ErrorRequestHandler } from 'express';
import { Client, PawlError } from 'pawl-sdk';

import { db, documents, teams } from './db.js';
import { convert, digest, type Progress, trial, uploaded } from './jobs.js';

export const client = new Client();
export const app = express();

const onlyOnce = { onConflict: 'use-existing', onReuse: 'reject' } as const;

/** Returns a handler for a promise's error that ignores these reasons. */
function except(...reasons: string[]) {
  return (error: unknown): void => {
    if (!(error instanceof PawlError && reasons.includes(error.reason))) throw error;
  };
}

// The job is over. Any other rejection of a cancel means that the job goes on.
const finished = ['run-finished', 'run-not-resumable'];

app.put('/teams/:team', express.json(), async ({ params: { team: id }, body }, response) => {
  const { email, plan } = body ?? {};
  if (typeof email !== 'string' || !['free', 'pro', 'business'].includes(plan)) {
    return response.status(400).send('a team needs an email and a plan');
  }

  await db
    .insert(teams)
    .values({ id, email, plan })
    .onConflictDoUpdate({ target: teams.id, set: { email, plan } });
  if (plan === 'free') {
    await client
      .start(trial, { id: `trial-${id}`, input: id, ...onlyOnce })
      .catch(except('workflow-exists'));
  } else {
    await client
      .workflow(`trial-${id}`)
      .cancel()
      .catch(except('workflow-not-found', ...finished));
  }
  return response.sendStatus(204);
});

const anyText = express.text({ type: () => true });

app.put('/teams/:team/documents/:id', anyText, async ({ params, body }, response) => {
  const { team: teamId, id: documentId } = params;
  const [team] = await db.select().from(teams).where(eq(teams.id, teamId));
  if (!team) return response.sendStatus(404);

  const document = { id: documentId, teamId, content: body ?? '' };
  await db.insert(documents).values(document).onConflictDoNothing();

  const input = { documentId, teamId, plan: team.plan };
  await client
    .start(convert, { id: `convert-${documentId}`, input, ...onlyOnce })
    .catch(except('workflow-exists'));
  await client
    .workflow(`digest-${teamId}`)
    .signalWithStart(uploaded, documentId, { definition: digest, input: teamId, id: documentId });
  return response.sendStatus(202);
});

app.get('/documents/:id', async ({ params }, response) => {
  const { status, state } = await client.workflow(`convert-${params.id}`).show();
  response.json({ status, ...(state as Progress | undefined) });
});

app.delete('/documents/:id/conversion', async ({ params }, response) => {
  await client
    .workflow(`convert-${params.id}`)
    .cancel()
    .catch(except(...finished));
  response.sendStatus(202);
});

const onError: ErrorRequestHandler = (error, _request, response, next) =>
  error instanceof PawlError && error.code === 'NOT_FOUND' ? response.sendStatus(404) : next(error);
app.use(onError);
