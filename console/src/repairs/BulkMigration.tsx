import { useQuery } from '@tanstack/react-query';
import { useDocument, useVersions } from '../api/definitions';
import { valueAt } from '../lib/json';
import { literal } from '../pages/search/completion';
import { useCount } from '../pages/search/count';
import { readMatches } from '../pages/search/list';
import { useNamespace } from '../shell/session';
import { Checkbox, Field, Notice, Select } from '../ui';
import { ApprovedChoice, DeadlineChoice, type Choices } from './MigrationChoices';
import { RenamedTasks, type TaskMap } from './RenamedTasks';

export interface Migration extends Choices {
  version: string;
  taskMap?: TaskMap;
  renewCompensations?: boolean;
}

interface BulkMigrationProps {
  query: string;
  value: Migration;
  onChange: (value: Migration) => void;
}

/** A map of tasks fits one version, so it is offered only if all matching runs have the same. */
export function BulkMigration({ query, value, onChange }: BulkMigrationProps) {
  const namespace = useNamespace();
  const { data: first } = useQuery({
    queryKey: ['first-match', namespace, query],
    queryFn: async ({ signal }) => (await readMatches(namespace, query, 1, signal))[0] ?? null,
    gcTime: 0,
  });
  const versions = useVersions(namespace, first?.definition, Boolean(first)).data ?? [];
  const same = `definition = ${literal(first?.definition)} and version = ${literal(first?.version)}`;
  const others = useCount(namespace, `${query} and not (${same})`, Boolean(first)).data;
  const target = useDocument(namespace, first?.definition, value.version);
  const choose = (changed: Choices) => onChange({ ...value, ...changed });
  return (
    <>
      <Field label="Target version">
        <Select
          required
          value={value.version}
          onChange={(event) =>
            onChange({ ...value, version: event.target.value, taskMap: undefined })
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
      {valueAt(target, 'document', 'metadata', 'pawl', 'onMigrate') !== undefined && (
        <ApprovedChoice value={value} onChange={choose} />
      )}
      {Boolean(others) && (
        <Notice>To choose renamed tasks, search for the runs of one version.</Notice>
      )}
      {first && others === 0 && value.version && (
        <RenamedTasks
          of={first}
          target={value.version}
          value={value.taskMap ?? {}}
          onChange={(taskMap) => onChange({ ...value, taskMap })}
        />
      )}
    </>
  );
}
