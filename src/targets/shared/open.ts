import { waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import { type FoundProject, type OpenContext, type OpenProject, stackOfProject } from './target.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import { UsageError, ChaosError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import { readCommitState } from './state.js';

/** The code of an error that may pass: a proxy lets servers in only after some good checks. */
export const ROUTE_NOT_READY = 'ROUTE_NOT_READY';
/** What a cluster may be for a while after a drill. */
const PASSING = [
  'CLUSTER_UNHEALTHY',
  'MEMBER_NOT_NAMED',
  'HOST_UNREACHABLE',
  ROUTE_NOT_READY,
  'COMMAND_TIMEOUT',
  'COMMAND_FAILED',
  'BAD_ANSWER',
];

/** A cluster that runs elsewhere, and that its name gives consent to break. */
export interface RemoteCluster {
  find: () => Promise<FoundProject>;
  isNamed: (ref: NodeRef) => boolean;
  /** Its name and its place as the user knows them, where that is more than its scope. */
  name?: string;
  title?: string;
}

/** Finds it, after undoing what killed runs left there. @throws UsageError `NOT_ALLOWED`; and as `find`. */
export async function openRemote(cluster: RemoteCluster, context: OpenContext): Promise<OpenProject> {
  const { find, isNamed } = cluster;
  const { log, signal } = context;
  const withProxies = (found: FoundProject): Promise<FoundProject> =>
    awaitProxies(found, async () => ({ done: true, value: await find() }), signal);
  // Only what we have broken ourselves is waited for.
  const seen = await ((await context.restore(isNamed)) ? awaitHealthy(find, signal) : find());
  const { name = seen.scope, title } = cluster;
  const { consent = [], notes = [] } = seen.target;
  if (!consent.includes(name) && !consent.includes(seen.scope)) {
    throw new UsageError(
      `expected the name of the cluster as consent to break it, got ${consent.join(',') || 'none'}`,
      {
        code: 'NOT_ALLOWED',
        hint: `${title ? `This is ${title}` : `These hosts run ${name}`}. A run stops it, and can lose its latest writes. See what it would do with --dry-run, then add --allow-faults ${shellQuoted(name)}.`,
      },
    );
  }
  const first = await withProxies(seen);
  log(`cluster ${title ?? name}: ${first.lines.join(', ')}`);
  for (const note of [
    ...(first.routeNotes ?? []),
    ...(first.remarks ?? []),
    ...notes.map((one) => `in any run, ${one}`),
  ])
    log(note);
  const unused = [first];
  return {
    find: async () => unused.pop() ?? withProxies(await awaitHealthy(find, signal)),
    stack: stackOfProject(first, await readCommitState(first)),
  };
}

/** Looks until the cluster has recovered from a drill. @throws as `find`, and at the deadline. */
async function awaitHealthy(find: () => Promise<FoundProject>, signal: AbortSignal): Promise<FoundProject> {
  const look = async (): Promise<Seen<FoundProject | ChaosError>> => {
    try {
      return { done: true, value: await find() };
    } catch (error) {
      if (error instanceof ChaosError && !PASSING.includes(error.code)) return { done: true, value: error };
      throw error;
    }
  };
  const what = 'the cluster to be healthy again';
  const found = await waitFor(look, { what, timeoutMs: timeout('recovered'), intervalMs: 1000, signal });
  if (found instanceof ChaosError) throw found;
  return found;
}

/**
 * Looks again until every proxy leads to the cluster, since the load would go past one that does not. A proxy may serve
 * something else, so after the time-out this returns what was found last, which lists it.
 */
export async function awaitProxies<Found extends Pick<FoundProject, 'unready'>>(
  first: Found,
  look: () => Promise<Seen<Found>>,
  signal: AbortSignal,
): Promise<Found> {
  let latest = first;
  const ready = async (): Promise<Seen<Found>> => {
    const seen = await look();
    if (!seen.done) return seen;
    latest = seen.value;
    return latest.unready.length === 0 ? seen : { done: false, saw: `no route through ${latest.unready.join(', ')}` };
  };
  if (first.unready.length === 0) return first;
  try {
    return await waitFor(ready, { what: 'the proxies', timeoutMs: timeout('proxiesReady'), intervalMs: 500, signal });
  } catch (error) {
    if (error instanceof WaitTimeout) return latest;
    throw error;
  }
}
