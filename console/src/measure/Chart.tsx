import { useState, type KeyboardEvent } from 'react';
import { Link } from 'react-router';
import type { Tone } from '../ui';

export interface ChartColumn {
  label: string;
  /** One for each series. A column without values has no link. */
  values: (number | undefined)[];
  to: string;
}

interface ChartProps {
  label: string;
  /** Bars are stacked. */
  kind: 'bars' | 'lines';
  /** The legend shows `total` unless a column is pointed at. */
  series: { label: string; tone: Tone; total: number | undefined }[];
  columns: ChartColumn[];
  format: (value: number) => string;
  /** The top of the scale, if it is fixed. */
  max?: number;
}

const sum = (values: ChartColumn['values']) => values.reduce<number>((a, b) => a + (b ?? 0), 0);

/** Returns a round number of at least `peak`, whose half is an integer. */
function roundUp(peak: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, peak / 2)));
  return 2 * unit * ([1, 2, 3, 4, 5, 6, 8].find((step) => 2 * unit * step >= peak) ?? 10);
}

/** The chart is one tab stop, and the arrow keys move between its columns. */
function moveFocus(event: KeyboardEvent<HTMLElement>) {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (!step) return;
  const links = [...event.currentTarget.querySelectorAll('a')];
  links[links.findIndex((link) => link === event.target) + step]?.focus();
  event.preventDefault();
}

export function Chart({ label, kind, series, columns, format, max }: ChartProps) {
  const [pointed, setPointed] = useState<number>();
  const current = columns[pointed ?? -1];
  const show = (value: number | undefined) => (value === undefined ? '–' : format(value));
  const peaks = columns.flatMap(({ values }) => (kind === 'bars' ? sum(values) : values));
  const top = max ?? roundUp(Math.max(0, ...peaks.map((peak) => peak ?? 0)));
  const height = (value: number) => (100 * value) / top;
  const hasData = columns.map(({ values }) =>
    kind === 'bars' ? sum(values) > 0 : values.some((value) => value !== undefined),
  );
  const line = (index: number) =>
    columns.flatMap(({ values }, at) => {
      const value = values[index];
      const command = columns[at - 1]?.values[index] === undefined ? 'M' : 'L';
      return value === undefined ? [] : `${command}${at + 0.5} ${100 - height(value)}`;
    });
  const ticks = [...new Set([0, columns.length >> 1, columns.length - 1])];

  return (
    <>
      <div className="row legend small">
        {series.map(({ label, tone, total }, index) => (
          <span key={label} className={`tone-${tone}`}>
            <span className="muted">{label}</span>{' '}
            <strong>{show(current ? current.values[index] : total)}</strong>
          </span>
        ))}
      </div>
      <div className="chart measure-chart muted small">
        <div className="chart-y" aria-hidden="true">
          {[top, top / 2, 0].map((value) => (
            <span key={value}>{format(value)}</span>
          ))}
        </div>
        <div
          className={`measure-plot ${kind}`}
          role="group"
          aria-label={label}
          onKeyDown={moveFocus}
        >
          <svg viewBox={`0 0 ${columns.length} 100`} preserveAspectRatio="none" aria-hidden="true">
            <path
              className="grid"
              d={[0, 50, 100].map((y) => `M0 ${y}H${columns.length}`).join('')}
            />
            {kind === 'lines' &&
              series.map(({ label, tone }, index) => (
                <path key={label} className={`line tone-${tone}`} d={line(index).join('')} />
              ))}
          </svg>
          {columns.map(({ label, values, to }, at) =>
            hasData[at] ? (
              <Link
                key={at}
                to={to}
                tabIndex={at === hasData.lastIndexOf(true) ? 0 : -1}
                aria-label={`${label}: ${series.map((each, index) => `${each.label} ${show(values[index])}`).join(', ')}`}
                onPointerEnter={() => setPointed(at)}
                onPointerLeave={() => setPointed(undefined)}
                onFocus={() => setPointed(at)}
                onBlur={() => setPointed(undefined)}
              >
                {series.map(({ label, tone }, index) => {
                  const value = values[index];
                  if (value === undefined || (kind === 'bars' && value === 0)) return null;
                  const style = { [kind === 'bars' ? 'height' : 'bottom']: `${height(value)}%` };
                  return <span key={label} className={`tone-${tone}`} style={style} />;
                })}
              </Link>
            ) : (
              <div key={at} />
            ),
          )}
        </div>
        <div className={current ? 'chart-x pointed' : 'chart-x'} aria-hidden="true">
          {current ? current.label : ticks.map((at) => <span key={at}>{columns[at]?.label}</span>)}
        </div>
      </div>
    </>
  );
}
