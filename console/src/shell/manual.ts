/** The pages of the manual that the gateway serves. A test checks that each link resolves. */

const LINKS: Record<string, string> = {
  workflows: '/manual/guides/searching.html',
  incidents: '/manual/guides/repairing.html',
  batches: '/manual/guides/repairing.html',
  schedules: '/manual/reference/language/schedules.html',
  workers: '/manual/guides/workers.html',
  limits: '/manual/guides/rate-limits.html',
  definitions: '/manual/guides/authoring.html',
  designer: '/manual/guides/designer.html',
  statistics: '/manual/guides/statistics.html',
  nodes: '/manual/operating/cluster.html',
  credentials: '/manual/operating/access.html',
  audit: '/manual/operating/access.html',
  lint: '/manual/guides/data-flow.html#warnings',
};

/** `topic` is a page of the console, or `lint`. */
export function manualLink(topic: string): string {
  return LINKS[topic] ?? '/manual/guides/console.html';
}
