import { useQuery } from '@tanstack/react-query';
import { lazy, Suspense, useEffect, useMemo } from 'react';
import { useDocument, useVersions } from '../api/definitions';
import { isDesigned, settingsOf } from '../designer/model/marker';
import { valueAt } from '../lib/json';
import { literal } from '../pages/search/completion';
import { useCount } from '../pages/search/count';
import { readMatches } from '../pages/search/list';
import { useNamespace } from '../shell/session';
import { Checkbox, Field, Notice, Select } from '../ui';
import {
  ApprovalChoice,
  ApprovedChoice,
  DeadlineChoice,
  EmptyChoice,
  InputChoice,
  type Choices,
} from './MigrationChoices';
import { RenamedTasks, type TaskMap } from './RenamedTasks';

const NewFields = lazy(() => import('../process/NewFields'));

export interface Migration extends Choices {
  version: string;
  taskMap?: TaskMap;
  renewCompensations?: boolean;
  variables?: { request: object };
}

interface BulkMigrationProps {
  query: string;
  /** The batch takes a list of runs, which need not match the query. */
  isListed: boolean;
  value: Migration;
  onChange: (value: Migration) => void;
}

/** Reads the first matching run, and a version of its definition. It needs a query. */
export function useTarget(query: string | undefined, version: string) {
  const namespace = useNamespace();
  const { data: first } = useQuery({
    queryKey: ['first-match', namespace, query],
    queryFn: async ({ signal }) =>
      (await readMatches(namespace, query ?? '', 1, signal))[0] ?? null,
    enabled: query !== undefined,
    gcTime: 0,
  });
  return { first, target: useDocument(namespace, first?.definition, version) };
}

/** Returns a record with the fields of a designed version. Each has a value, so none is asked for. */
function filledRecord(document: unknown): object | undefined {
  const fields = valueAt(settingsOf(document), 'fields');
  if (!Array.isArray(fields)) return undefined;
  return Object.fromEntries(fields.map((field) => [String(valueAt(field, 'key')), true]));
}

/** Renamed tasks and new fields fit one version, so all matching runs must have the same. */
export function BulkMigration({ query, isListed, value, onChange }: BulkMigrationProps) {
  const namespace = useNamespace();
  const { first, target } = useTarget(query, value.version);
  const versions = useVersions(namespace, first?.definition, Boolean(first)).data ?? [];
  const same = `definition = ${literal(first?.definition)} and version = ${literal(first?.version)}`;
  const others = useCount(namespace, `${query} and not (${same})`, Boolean(first)).data;
  const choose = (changed: Choices) => onChange({ ...value, ...changed });

  // In a run of another version, the values could replace what a person has entered.
  const source = useDocument(namespace, first?.definition, first?.version);
  const hasOneVersion = others === 0 && !isListed;
  const record = useMemo(
    () => (hasOneVersion ? filledRecord(source) : undefined),
    [hasOneVersion, source],
  );
  useEffect(() => {
    if (!record && value.variables) onChange({ ...value, variables: undefined });
  }, [record, value, onChange]);

  return (
    <>
      <Field label="Target version">
        <Select
          required
          value={value.version}
          onChange={(event) =>
            onChange({
              ...value,
              version: event.target.value,
              taskMap: undefined,
              variables: undefined,
            })
          }
        >
          <option value="" />
          {first && versions.map(({ version }) => <option key={version}>{version}</option>)}
        </Select>
      </Field>
      <Checkbox
        label="Renew the arguments of pending compensations"
        checked={value.renewCompensations ?? false}
        onChange={(event) => onChange({ ...value, renewCompensations: event.target.checked })}
      />
      <DeadlineChoice value={value} onChange={choose} />
      <InputChoice value={value} onChange={choose} />
      {valueAt(target, 'document', 'metadata', 'pawl', 'onMigrate') !== undefined && (
        <ApprovedChoice value={value} onChange={choose} />
      )}
      {isDesigned(target) && (
        <>
          <EmptyChoice value={value} onChange={choose} />
          <ApprovalChoice value={value} onChange={choose} />
        </>
      )}
      {Boolean(others) && (
        <Notice>
          To choose renamed tasks or fill in new fields, search for the runs of one version.
        </Notice>
      )}
      {first && others === 0 && value.version && (
        <RenamedTasks
          of={first}
          target={value.version}
          value={value.taskMap ?? {}}
          onChange={(taskMap) => onChange({ ...value, taskMap })}
        />
      )}
      {record && target !== undefined && (
        <Suspense>
          <NewFields
            key={value.version}
            document={target}
            record={record}
            onChange={(request) => onChange({ ...value, variables: request && { request } })}
          />
        </Suspense>
      )}
    </>
  );
}
