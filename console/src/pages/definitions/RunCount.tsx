import { useEffect, useRef, useState } from 'react';
import { Link } from 'react-router';
import { useApi } from '../../api/queries';
import { formatNumber } from '../../lib/format';
import { searchLink } from '../../shell/links';
import { useNamespace } from '../../shell/session';

/** Links to the runs of a query. A list can be long, so only the rows in view are counted. */
export function RunCount({ q }: { q: string }) {
  const namespace = useNamespace();
  const element = useRef<HTMLSpanElement>(null);
  const [isInView, setInView] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver((entries) =>
      setInView(entries.at(-1)?.isIntersecting === true),
    );
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);

  const { data, error } = useApi(
    '/v1/namespaces/{namespace}/workflow-count',
    { path: { namespace }, query: { q } },
    { enabled: isInView },
  );
  return (
    <span ref={element} className="muted" title={error?.message}>
      {data && (data.count > 0 || data.next) ? (
        <Link to={searchLink(namespace, q)}>
          {formatNumber(data.count)}
          {data.next && '+'}
        </Link>
      ) : (
        (data?.count ?? '–')
      )}
    </span>
  );
}
