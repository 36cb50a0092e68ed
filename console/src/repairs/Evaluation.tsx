import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../api/client';
import { capitalize, formatNumber } from '../lib/format';
import { withLabels } from '../process/names';
import { useNamespace } from '../shell/session';
import { Button, Empty, ErrorState, Table } from '../ui';

type Result = Schemas['BatchResult'];

const SHOWN_MAX = 50;

const keyOf = ({ outcome, detail }: Result): string => `${outcome} ${detail}`;

/** Adds up the results of all pages, and returns the most frequent first. */
async function evaluate(
  namespace: string,
  body: Schemas['BatchRequest'],
  signal: AbortSignal,
): Promise<Result[]> {
  const groups = new Map<string, Result>();
  let after: string | undefined;
  do {
    const page = await api.post('/v1/namespaces/{namespace}/batch-evaluations', {
      path: { namespace },
      query: { after },
      body,
      signal,
      slow: true,
    });
    for (const result of page.results) {
      const group = groups.get(keyOf(result));
      if (group) group.count += result.count;
      else groups.set(keyOf(result), result);
    }
    after = page.next ?? undefined;
  } while (after);
  return [...groups.values()].sort((a, b) => b.count - a.count);
}

interface EvaluationProps {
  request: Schemas['BatchRequest'];
  disabledReason?: string;
  /** The target of a migration, whose blocks and fields the results name. */
  target?: unknown;
}

/** Shows on request what a batch would do. A change of the batch clears the results. */
export function Evaluation({ request, disabledReason, target }: EvaluationProps) {
  const namespace = useNamespace();
  const body = { ...request, rate: undefined, reason: undefined };
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: ['evaluation', namespace, body],
    queryFn: ({ signal }) => evaluate(namespace, body, signal),
    enabled: false,
    gcTime: 0,
  });
  return (
    <>
      <div className="row">
        <Button busy={isFetching} disabledReason={disabledReason} onClick={() => void refetch()}>
          Evaluate
        </Button>
        <span className="muted">Tries every workflow, and changes nothing.</span>
      </div>
      {error && <ErrorState error={error} />}
      {data && !error && (
        <Table
          label="Evaluation"
          rows={data.slice(0, SHOWN_MAX)}
          rowKey={keyOf}
          empty={<Empty title="No workflow matches" />}
          columns={[
            { header: 'Outcome', cell: (row) => capitalize(row.outcome) },
            { header: 'Count', right: true, cell: (row) => formatNumber(row.count) },
            { header: 'Detail', cell: (row) => capitalize(withLabels(target, row.detail)) },
            { header: 'Example', cell: (row) => <span className="wrap">{row.example}</span> },
          ]}
        />
      )}
      {data && data.length > SHOWN_MAX && (
        <p className="muted">These are the {SHOWN_MAX} most frequent results.</p>
      )}
    </>
  );
}
