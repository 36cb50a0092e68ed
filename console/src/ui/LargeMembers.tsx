import { createContext, useContext, useMemo } from 'react';
import { describeSummary, summariesIn } from '../lib/large';

/** Returns the address of a large member of the run that the page shows. */
export const MemberUrlContext = createContext<((id: string) => string) | undefined>(undefined);

/** Lists the large members of a value, which has only their summaries. */
export function LargeMembers({ label, value }: { label: string; value: unknown }) {
  const urlOf = useContext(MemberUrlContext);
  const found = useMemo(() => summariesIn(value), [value]);
  return found.map(([path, summary]) => (
    <p key={path} className="wrap">
      {path || label}: {describeSummary(summary)}{' '}
      {urlOf && (
        <a
          href={urlOf(summary.id)}
          download={`${path || label}.json`}
          aria-label={`Download ${path || label}`}
        >
          Download
        </a>
      )}
    </p>
  ));
}
