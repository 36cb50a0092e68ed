import { lazy, Suspense } from 'react';
import { Diagram, type DiagramProps } from '../diagram/Diagram';
import { Loading } from '../ui';
import { useBlocks } from './context';

const RunCanvas = lazy(() => import('../designer/blocks/RunCanvas'));

/** Draws a designed process as its blocks, and any other definition as its tasks. */
export function ProcessDiagram(props: DiagramProps) {
  if (!useBlocks(props.document)) return <Diagram {...props} />;
  return (
    <Suspense fallback={<Loading />}>
      <RunCanvas {...props} />
    </Suspense>
  );
}
