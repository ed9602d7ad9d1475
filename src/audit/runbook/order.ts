import type { Edit } from '../../cluster/source/edit.js';
import type { Operation, Side } from '../../scenario/steps/operations.js';
import { enactmentOf, type Enactment } from '../../deployment/input/enactment.js';
import { overwritesOf } from '../patch/live-values.js';
import type { Plan } from '../plan/plan.js';
import { HBA_KEY, setArgument, TIMERS } from '../../run/rehearsal/script/values.js';
import { findRestAccess } from './users-site.js';

type Enacted = Enactment & { edit: Edit };

/**
 * The operations that make these edits in a running cluster (`after`), or take them back (`before`). The nodes' files
 * come before the dynamic configuration, which relies on them: failsafe_mode on the allowlist, pg_rewind on pg_hba.
 */
export function operationsFor(
  { input, standard: { configuration } }: Plan,
  edits: readonly Edit[],
  as: Side,
): Operation[] {
  if (edits.length === 0) return [];
  const all = edits.map((edit) => ({ edit, ...enactmentOf(input, configuration, edit) }));
  const needs = (what: Enactment['by']): boolean => all.some(({ by }) => by === what);
  const isForward = as === 'after';
  const { nodes = {}, paused = false } = input.stack.layout ?? {};
  // patronictl pauses through the REST API, which may turn it away.
  const mayRefuse =
    findRestAccess(input).lacksAuthority ||
    Object.values(nodes).some(({ rest }) => rest?.allowlist || rest?.allowsMembers) ||
    edits.some((edit) => edit.of === 'node' && edit.path[0] === 'restapi');
  const way = mayRefuse ? { inDcs: true } : {};
  const ofUnits = edits.filter((edit) => edit.of === 'unit');
  const supervised = [...new Set(ofUnits.filter(({ key }) => key !== 'device').map(({ node }) => node))].toSorted();
  const guarded = [
    ...new Set([
      ...nodesOf(all.filter(({ edit }) => edit.of === 'node' && edit.path.join('.') === 'watchdog.mode')),
      ...ofUnits.filter(({ key }) => key === 'device').map(({ node }) => node),
    ]),
  ];
  const overwrites = overwritesOf(input, configuration.version, edits);
  const pairs = overwrites
    .filter(({ key }) => key !== HBA_KEY && key !== 'pause')
    .map(({ key, wanted, audited }) => setArgument(key, isForward ? wanted : audited));
  // At a resume, a leader that cannot open a required watchdog demotes itself (ha.py, enforce_primary_role).
  const required = Object.keys(nodes).filter((node) => nodes[node]?.watchdog?.mode === 'required');
  const fenced = [...new Set([...guarded, ...required])].toSorted();
  const resume = [
    ...when(isForward && fenced.length > 0, { do: 'verify-device', nodes: fenced }),
    { do: 'resume' as const, ...way },
  ];
  const pause: Operation = { do: 'pause', ...way };
  const opensWatchdog = edits.some((edit) => edit.of === 'node' && edit.path[0] === 'watchdog');
  // Under a ttl below twice loop_wait Patroni opens no watchdog, and then no node may lead (watchdog/base.py).
  const timers = pairs.filter((pair) => opensWatchdog && TIMERS.some((key) => pair.startsWith(`${key}=`)));
  const parts = [
    when(supervised.length > 0, { do: 'edit-unit', nodes: supervised, as }),
    when(
      overwrites.some(({ key }) => key === HBA_KEY),
      { do: 'edit-config', set: [], hba: as },
    ),
    editConfig(timers),
    nodeFiles(all, as, paused || needs('resume') ? undefined : { pause, resume }),
    when(needs('reload-haproxy'), { do: 'copy-haproxy', as }, { do: 'reload-haproxy' }),
    when(needs('resume'), ...(isForward ? resume : [pause])),
    when(isForward && opensWatchdog && (!paused || needs('resume')), { do: 'verify-watchdog' }),
    editConfig(pairs.filter((pair) => !timers.includes(pair))),
  ];
  const restarts: Operation[] = [
    ...when(configuration.nodes.length > 1, { do: 'restart-replicas' }),
    { do: 'restart-leader' },
  ];
  return [
    ...when(isForward, { do: 'verify-members' }),
    ...when(isForward && guarded.length > 0, { do: 'add-watchdog', nodes: guarded }),
    ...(isForward ? parts : parts.toReversed()).flat(),
    // A replica cannot run with a lower limit than its leader, and the fixes only raise limits.
    ...when(needs('restart-postgresql'), ...(isForward ? restarts : restarts.toReversed())),
    { do: 'verify-settings', as },
    { do: 'verify-routes' },
  ];
}

function when(isNeeded: boolean, ...operations: Operation[]): Operation[] {
  return isNeeded ? operations : [];
}

function editConfig(set: string[]): Operation[] {
  return when(set.length > 0, { do: 'edit-config', set });
}

function nodesOf(enacted: readonly Enacted[]): string[] {
  return [...new Set(enacted.flatMap(({ nodes }) => nodes))].toSorted();
}

/** A Patroni that needs a restart gets no reload before it. `pausing` is undefined where the cluster is paused anyway. */
function nodeFiles(
  all: readonly Enacted[],
  as: Side,
  pausing: { pause: Operation; resume: Operation[] } | undefined,
): Operation[] {
  const nodes = nodesOf(all);
  const restarted = nodesOf(all.filter(({ by, isOfVariable }) => by === 'restart-patroni' || isOfVariable));
  const reloaded = nodes.filter((node) => !restarted.includes(node));
  const [pause, resume] = pausing && restarted.length > 0 ? [[pausing.pause], pausing.resume] : [[], []];
  return [
    ...when(nodes.length > 0, { do: 'copy-patroni', nodes, as }),
    ...when(reloaded.length > 0, { do: 'reload-patroni', nodes: reloaded }),
    ...pause,
    ...when(restarted.length > 0, { do: 'restart-patroni', nodes: restarted }),
    ...resume,
  ];
}
