import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { ProjectDescription } from '../../cluster/topology/project.js';
import { readHistory } from '../../history/read.js';

/** Gives the cluster that the work in `directory` began on today's shape. `now` is the one that it resumes on. */
export async function upgradeProject(
  stored: ProjectDescription,
  directory: string,
  now: ProjectDescription,
): Promise<ProjectDescription> {
  const identity = stored.identity ?? (await identityInRuns(directory, now));
  return { ...stored, options: withoutConsent(stored.options), ...(identity && { identity }) };
}

const CONSENT = / --allow-(?:faults|commands)(?: (?!--)(?:\\.|'[^']*'|\S)+)?/g;

/** The options that an earlier release stored with a run, less the consent that it put among them. */
export function withoutConsent(options: string): string {
  return options.replaceAll(CONSENT, '');
}

/** Earlier releases stored no identity, but each history has the system identifier and the members' addresses. */
async function identityInRuns(directory: string, now: ProjectDescription): Promise<ProjectDescription['identity']> {
  // The data of a project that the harness starts may be new each time.
  if (now.identity?.wasDown) return undefined;
  const files = (await readdir(directory, { recursive: true })).filter((one) => basename(one) === 'history.ndjson');
  for (const file of files) {
    const events = await readHistory(join(directory, file)).catch(() => []);
    const [systemId] = events.flatMap((event) => (event.kind === 'bootstrap' ? Object.values(event.systems) : []));
    if (!systemId) continue;
    // Containers and pods get other addresses.
    const keepsAddresses = now.hosts !== undefined && now.namespace === undefined;
    const nodes = events.flatMap((event) => (event.kind === 'run-start' && keepsAddresses ? event.nodes : []));
    return { systemId, places: nodes.filter(({ role }) => role === 'patroni').map(({ ip }) => ip) };
  }
  return undefined;
}
