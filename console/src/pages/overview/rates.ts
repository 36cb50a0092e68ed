import type { Schemas } from '../../api/client';

export interface Sample {
  time: number;
  nodes: Pick<Schemas['ClusterNode'], 'nodeId' | 'stepsCompleted' | 'workflowsStarted'>[];
}

export type Counter = 'stepsCompleted' | 'workflowsStarted';

/** Returns the cluster's rate per second. Each node counts while it leads, and from 0 after a restart. */
export function rateBetween(before: Sample, after: Sample, counter: Counter): number {
  const increase = after.nodes.reduce((sum, node) => {
    const [from, to] = [
      before.nodes.find(({ nodeId }) => nodeId === node.nodeId)?.[counter],
      node[counter],
    ];
    if (from === undefined || to === undefined) return sum;
    return sum + (to >= from ? to - from : to);
  }, 0);
  return (1000 * increase) / Math.max(1, after.time - before.time);
}
