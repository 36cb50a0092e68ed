import type { ReactNode } from 'react';
import { useDenial } from '../../shell/session';
import { Card, Empty } from '../../ui';

/** A card whose content is requested only with the admin permission. */
export function AdminOnly({ children }: { children: ReactNode }) {
  const denial = useDenial('admin');
  return (
    <Card flush>
      {denial ? (
        <Empty icon="key" title="Only administrators can see this">
          {denial}
        </Empty>
      ) : (
        children
      )}
    </Card>
  );
}
