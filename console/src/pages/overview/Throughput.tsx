import { useEffect } from 'react';
import type { Schemas } from '../../api/client';
import { formatDuration, formatNumber } from '../../lib/format';
import { createStore, useStore } from '../../lib/store';
import { Card } from '../../ui';
import { rateBetween, type Counter, type Sample } from './rates';

const WINDOW_MS = 300_000;
/** Each point averages this many intervals, which smooths a low rate. */
const SMOOTHING = 3;

// The cluster keeps only counters, so the chart starts when the console is opened.
const samples = createStore<Sample[]>([]);

const SERIES: [Counter, string, string][] = [
  ['stepsCompleted', 'steps completed', 'tone-accent'],
  ['workflowsStarted', 'workflows started', 'tone-success'],
];

export function Throughput({ cluster, readAt }: { cluster?: Schemas['Cluster']; readAt: number }) {
  useEffect(() => {
    if (!cluster || samples.get().at(-1)?.time === readAt) return;
    const recent = samples.get().filter(({ time }) => time > readAt - WINDOW_MS);
    samples.set([...recent, { time: readAt, nodes: cluster.nodes }]);
  }, [cluster, readAt]);

  const all = useStore(samples);
  const later = all.slice(1);
  const series = SERIES.map(([counter, label, tone]) => {
    const rates = later.map((sample, at) =>
      rateBetween(all[Math.max(0, at + 1 - SMOOTHING)] as Sample, sample, counter),
    );
    return { label, tone, rates };
  });
  const peak = Math.max(1, ...series.flatMap(({ rates }) => rates));
  const step = 10 ** Math.floor(Math.log10(peak));
  const top = Math.ceil((peak * 1.1) / step) * step;
  const end = later.at(-1)?.time ?? 0;
  const span = Math.max(20_000, end - (later[0]?.time ?? 0));
  const xs = later.map(({ time }) => 100 - (100 * (end - time)) / span);

  return (
    <Card
      title="Cluster throughput"
      actions={later.length < 2 && <span className="muted small">Measuring…</span>}
    >
      <div className="row legend">
        {series.map(({ label, tone, rates }) => (
          <span key={label} className={tone}>
            <strong>{rates.length ? formatNumber(rates.at(-1) ?? 0) : '–'}</strong>{' '}
            <span className="muted">{label} per second</span>
          </span>
        ))}
      </div>
      <div className="chart muted small" aria-hidden="true">
        <div className="chart-y">
          {[top, top / 2, 0].map((value) => (
            <span key={value}>{formatNumber(value)}</span>
          ))}
        </div>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none">
          <path className="grid" d="M0 0H100M0 50H100M0 100H100" />
          {later.length > 0 &&
            series.map(({ label, tone, rates }) => {
              const points = rates
                .map((rate, at) => `${xs[at]},${100 - (100 * rate) / top}`)
                .join(' ');
              return (
                <g key={label} className={tone}>
                  <polygon points={`${xs[0]},100 ${points} 100,100`} />
                  <polyline points={points} />
                </g>
              );
            })}
        </svg>
        <div className="chart-x">
          <span>{formatDuration(span)} ago</span>
          <span>now</span>
        </div>
      </div>
    </Card>
  );
}
