/** The pages of the manual that the gateway serves. A test checks that each link resolves. */

const LINKS: Record<string, string> = {
  workflows: '/manual/reference/searching.html',
  incidents: '/manual/guides/repairing.html',
  batches: '/manual/guides/repairing.html',
  schedules: '/manual/reference/language/schedules.html',
  workers: '/manual/guides/workers.html',
  limits: '/manual/guides/rate-limits.html',
  definitions: '/manual/guides/testing.html#release-a-change',
  designer: '/manual/guides/designer.html',
  statistics: '/manual/operating/monitoring.html#statistics',
  nodes: '/manual/operating/production.html#maintenance',
  credentials: '/manual/operating/access.html',
  audit: '/manual/operating/access.html',
  lint: '/manual/reference/authoring.html#warnings-about-data',
};

/** `topic` is a page of the console, or `lint`. */
export function manualLink(topic: string): string {
  return LINKS[topic] ?? '/manual/guides/repairing.html#the-console';
}
