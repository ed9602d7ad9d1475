import type { Scenario } from './schema.js';

/** Whether the load goes through what the user configured: a compose project, or a haproxy.cfg. */
export function hasUsersProxy({ project, haproxy }: Scenario['stack']): boolean {
  return project !== undefined || haproxy !== undefined;
}
