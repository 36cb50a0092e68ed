import type { Kind } from './graph';

type Role = 'human' | 'mail';

// Outlines on a 16 by 16 grid.
const PATHS: Record<Kind | Role, string> = {
  human: 'M8 2a2.75 2.75 0 1 0 0 5.5A2.75 2.75 0 0 0 8 2M2.75 14a5.25 4.5 0 0 1 10.5 0',
  mail: 'M8 5.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5M10.5 5.5V9c0 2.25 3.75 2.25 3.75-1a6.25 6.25 0 1 0-2.5 5',
  call: 'M9 1.75 3.5 9H8l-1 5.25L12.5 7H8z',
  set: 'M5.5 2.5C3 2.5 5 8 2.5 8 5 8 3 13.5 5.5 13.5M10.5 2.5c2.5 0 .5 5.5 3 5.5-2.5 0-.5 5.5-3 5.5',
  switch: 'M8 1.75 14.25 8 8 14.25 1.75 8z',
  wait: 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5M8 4.5V8l2.5 1.5',
  try: 'M8 1.75 2.75 3.5V8c0 3 2.25 5.25 5.25 6.25 3-1 5.25-3.25 5.25-6.25V3.5z',
  raise: 'M8 2 1.5 13.5h13zM8 6.5v3M8 11.5v.1',
  for: 'M11 1.75 13.25 4 11 6.25M13 4H5.5a3 3 0 0 0-3 3M5 14.25 2.75 12 5 9.75M3 12h7.5a3 3 0 0 0 3-3',
  fork: 'M8 2v12M3 14V9a2 2 0 0 1 2-2h6a2 2 0 0 1 2 2v5',
  run: 'M2 2.5h12v11H2zM5 6l2 2-2 2M9 10.5h2.5',
  listen: 'M2 3.5h12v9H2zM2.25 4 8 8.75 13.75 4',
  emit: 'M14 2 2 6.5l5 2.5 2.5 5zM14 2 7 9',
  do: 'M5.5 4H14M5.5 8H14M5.5 12H14M2.25 4h.1M2.25 8h.1M2.25 12h.1',
  compensate: 'M5.5 3 2.5 6l3 3M2.5 6H10a3.5 3.5 0 0 1 0 7H7',
  unknown: 'M5.5 5.5a2.5 2.5 0 1 1 3.5 2.3c-.7.3-1 .9-1 1.7M8 12.5v.1',
};

export function KindIcon({ kind, role }: { kind: Kind; role?: Role }) {
  return (
    <span className="kind-icon" data-kind={kind}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={PATHS[role ?? kind]} />
      </svg>
    </span>
  );
}
