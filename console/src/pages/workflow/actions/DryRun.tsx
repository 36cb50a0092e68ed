import { lazy, Suspense, useContext, type ReactNode } from 'react';
import type { Schemas } from '../../../api/client';
import { formatNumber, plural, sentence } from '../../../lib/format';
import { stringifyJson } from '../../../lib/json';
import { BlocksContext } from '../../../process/context';
import { fieldLabel, ownerOf, requestFields, titleOf } from '../../../process/names';
import { Facts, Time } from '../../../ui';
import { StatusBadge } from '../../common';
import { changesOf } from './changes';
import { collectedFacts } from '../history/loops';

const RecordDifferences = lazy(() => import('../../../process/RecordDifferences'));

/** The copies of fields that a process keeps for "Send back". An edit changes them too. */
const SNAPSHOT = /^variables\.request\.\w+_(before|entry)(\.|$)/;

function cancelsAfter({ draining }: Schemas['ControlResult'], isFunction?: boolean): string {
  if (isFunction) return 'once the function has cleaned up and its steps are compensated';
  return draining ? 'once its running steps have finished' : 'once its steps are compensated';
}

/** Shows what an operation would do. */
export function DryRun({
  workflow,
  result,
  target,
  isFunction,
}: {
  workflow: Schemas['Workflow'];
  result: Schemas['ControlResult'];
  /** The version after a migration, if it is shown as blocks. */
  target?: unknown;
  /** The workflow is written as code. */
  isFunction?: boolean;
}) {
  const blocks = useContext(BlocksContext);
  const fields = blocks ? requestFields(target ?? blocks) : [];
  const isField = (name: string) =>
    fields.some(({ key }) => `${name}.`.startsWith(`variables.request.${key}.`));
  const changes = (['input', 'variables'] as const)
    .flatMap((name) =>
      result[name] ? changesOf(name, result[name].before, result[name].after) : [],
    )
    .filter(({ name }) => !isField(name) && !(blocks && SNAPSHOT.test(name)));
  const { pendingCompensations, affectedChildren, awaitedChildren = [], tasks = [] } = result;
  const unsettled = (result.unknownOutcomes ?? 0) - (result.noteCount ?? 0);
  const shown = (value: unknown) => (blocks && value === null ? 'empty' : stringifyJson(value));
  // A block keeps its place even if its generated tasks get other paths.
  const moved = tasks.filter(
    ({ before, after, effect }) =>
      !blocks || effect !== 'continues' || titleOf(blocks, before) !== titleOf(blocks, after),
  );
  const { lastingWork = [], lastingWorkPartial } = result;
  // The steps of a function share one task, and a person's notice is no work of the process.
  const lasting = lastingWork
    .filter(({ task }) => ownerOf(blocks, task)?.kind !== 'ask')
    .map(({ task, type, count }) => {
      const name = isFunction ? type : titleOf(blocks, task);
      return count > 1 ? `${name} (${formatNumber(count)} times)` : name;
    });
  if (lastingWorkPartial) lasting.push('possibly earlier steps; see the history');
  const status = (
    <span className="row">
      <StatusBadge status={workflow.status} />
      {result.cancelling ? (
        <>
          → <StatusBadge status="cancelled" />
          <span className="muted">{cancelsAfter(result, isFunction)}</span>
        </>
      ) : result.status === workflow.status ? (
        <span className="muted">
          {result.kept ? 'goes forward, but not as a new run' : 'unchanged'}
        </span>
      ) : (
        <>
          → <StatusBadge status={result.status} />
        </>
      )}
    </span>
  );
  const facts = (
    <Facts
      items={[
        ['Status', status],
        ['Version', result.version && `${workflow.version} → ${result.version}`],
        [
          'Compensations',
          pendingCompensations > 0 && `${plural(pendingCompensations, 'step')} to compensate`,
        ],
        [
          'Pauses first',
          result.undecidedCompensations &&
            `For you to settle ${plural(result.undecidedCompensations, 'step')} that may have happened`,
        ],
        ['Stays in effect', lasting.join(', ')],
        [
          'Never compensated',
          result.status === 'terminated' &&
            [...new Set(workflow.compensations.map(({ task }) => titleOf(blocks, task)))].join(
              ', ',
            ),
        ],
        [
          'Discarded',
          result.discardedCompensations &&
            plural(result.discardedCompensations, 'pending compensation'),
        ],
        ['Too late', result.committed && 'Committed work is not compensated'],
        ['Waits for', result.draining && plural(result.draining, 'running step')],
        ['Unsettled work', unsettled > 0 ? plural(unsettled, 'step') : undefined],
        ['Notes', result.noteCount],
        ['Children stopped', affectedChildren || undefined],
        ['Children not paused', awaitedChildren.map((child) => child.workflowId).join(', ')],
        ['First timeout', result.timeoutAt && <Time value={result.timeoutAt} />],
        ['Data', result.dataUnchecked && 'Too complex to check against that version'],
        ...collectedFacts(result.collected, blocks),
        ...changes.map(({ name, before, after }): [string, ReactNode] => [
          blocks
            ? name.replace(/^variables\.request\.(\w+)$/, (_, key: string) =>
                fieldLabel(target ?? blocks, key),
              )
            : name,
          <code>
            {before !== undefined && (
              <>
                <del>{shown(before)}</del> →{' '}
              </>
            )}
            {after === undefined ? <strong>removed</strong> : <ins>{shown(after)}</ins>}
          </code>,
        ]),
        ...moved.map(({ before, after, effect }): [string, string] => [
          titleOf(blocks, before) || 'Workflow',
          sentence(effect) + (after && ` at ${blocks ? titleOf(blocks, after) : after}`),
        ]),
      ]}
    />
  );
  return (
    <>
      {facts}
      {result.variables && fields.length > 0 && (
        <Suspense>
          <RecordDifferences document={blocks} fields={fields} variables={result.variables} />
        </Suspense>
      )}
    </>
  );
}
