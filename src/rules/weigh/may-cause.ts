import type { Sign } from '../../history/no-cluster.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { HARMS_OF, type Failure } from './failure.js';
import type { ObjectiveName, Untested } from './standard.js';
import { AFFECTED } from './untested.js';
import { CLUSTER_OPTION, NODES_OPTION } from '../../cluster/source/facts.js';

interface Harm {
  kind: HarmKind;
  sign?: Sign | undefined;
  /** The harm of the same run from which it follows. */
  follows?: HarmKind | undefined;
  check?: string | undefined;
  misses?: ObjectiveName | undefined;
}

interface Circumstances {
  failure: Failure;
  configuration: Configuration;
  /** The cluster itself had no leader to write to for too long. */
  missesWithAnyWay: boolean;
}

/** Whether the harm may come from what the twin has in the place of that part. */
export function mayCause(
  untested: Untested,
  { kind, sign, follows, check, misses }: Harm,
  run: Circumstances,
): boolean {
  const [{ failure }, { part }] = [run, untested];
  // A further node of the twin, which the user may not have, causes no harm.
  if (untested.option === NODES_OPTION) return false;
  // The warnings that rest on such a guess name its harms.
  if (untested.option === CLUSTER_OPTION) return false;
  // The twin has the kindest value of any other guess.
  if (untested.isGuess && !untested.parts) return false;
  // Without failsafe mode, a leader demotes itself whichever DCS it has lost.
  const isDemoted = failure.situations.includes('dcs-gone') && !run.configuration.patroni.failsafeMode;
  if (part === 'dcs' && kind === 'outage' && isDemoted) return false;
  if (untested.kind === 'unread' && part !== 'way' && misses && AFFECTED[part].includes(misses)) return true;
  if (part === 'cluster') return kind === 'no-cluster';
  // A host that the twin has outside all sites outlives each of them.
  if (part === 'sites') return false;
  // The twin restarts Patroni no later than the user's unit does.
  if (part === 'restart') return false;
  if (part === 'settings') return kind === 'loss';
  // A script that runs before a promotion may fence the old primary.
  if (part === 'promotion') return kind === 'no-lead' || (follows ?? kind) === 'split-brain';
  if (part === 'rejoin') return (follows ?? kind) === 'stuck' || check === 'convergence';
  if (part === 'reads') return kind === 'stale-reads' || (check ?? kind) === 'read-outage';
  if (kind === 'failed-check') return part === 'way' && check === 'read-outage';
  if (part === 'dcs') return kind !== 'no-cluster' && failure.situations.some((one) => one.startsWith('dcs-'));
  if (kind === 'loss') return follows === 'split-brain';
  if (kind === 'read-outage') return true;
  if (kind === 'no-cluster') return sign === 'no-way-in';
  return HARMS_OF.rto.includes(kind) && !(kind === 'outage' && (follows === 'stuck' || run.missesWithAnyWay));
}
