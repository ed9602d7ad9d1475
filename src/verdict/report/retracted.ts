import { isSince } from '../../cluster/components/patroni/versions.js';
import type { VersionStamp } from '../../core/harness-version.js';
import type { UserOptions } from '../../scenario/file/user-options.js';
import type { RunResult } from '../explain/run-result.js';
import type { ConfigurationRecord } from '../../scenario/file/configuration-record.js';
import { ENOUGH_RETRY_TIMEOUT_S } from '../hazards/promises.js';
import { plural } from '../../core/units.js';

/** What a stored run or campaign has tested, as far as a retraction depends on it. */
export interface Tested extends VersionStamp {
  scenario: string;
  userOptions?: UserOptions | undefined;
  /** Present for a cluster that was running already. */
  projectOptions?: string | undefined;
  isStrict: boolean;
  hasService: boolean;
  hasFunction?: boolean;
  hasSeveralRoutes: boolean;
  hasSeveralFailovers?: boolean;
  isBusyCampaign?: boolean;
  hasBaseline?: boolean;
  isOfDrill?: boolean;
  hasShortRetry: boolean;
  isFailsafe: boolean;
  /** A replica of an asynchronous cluster was promoted, after a fault that the old leader's PostgreSQL had outlived. */
  hasOrphanedPrimary: boolean;
  /** A tag or a setting of one node is stored under a key that no member had as its name. */
  hasUnnamedSetting: boolean;
}

/** What a stored campaign keeps of one configuration. */
interface StoredCell {
  settings: Readonly<Record<string, unknown>>;
  configuration?: ConfigurationRecord | undefined;
  rounds: readonly { leader: { before: string | null; after: string | null } }[];
}

/** Returns what the retractions ask about the configurations of a campaign. */
export function describeCells(
  cells: readonly StoredCell[],
): Pick<Tested, 'isStrict' | 'hasShortRetry' | 'isFailsafe' | 'hasOrphanedPrimary' | 'hasUnnamedSetting'> {
  // Without the user's files, nothing tells that PostgreSQL ends with Patroni.
  const mayOrphan = ({ settings, configuration, rounds }: StoredCell): boolean =>
    !settings['synchronousMode'] &&
    rounds.some(({ leader }) => leader.after !== leader.before) &&
    (!configuration?.files.length || configuration.findings.some(({ rule }) => rule === 'unit-no-restart'));
  return {
    isStrict: cells.some(({ settings }) => settings['synchronousModeStrict'] === true),
    hasShortRetry: cells.some(({ settings }) => Number(settings['retryTimeout']) < ENOUGH_RETRY_TIMEOUT_S),
    isFailsafe: cells.every(({ settings }) => settings['failsafeMode'] === true),
    hasOrphanedPrimary: cells.some(mayOrphan),
    hasUnnamedSetting: cells.some(({ settings, rounds }) => hasUnnamedSetting(settings, rounds[0]?.leader.before)),
  };
}

/** A tag that is off changes nothing. */
function hasUnnamedSetting(settings: StoredCell['settings'], leader: string | null = null): boolean {
  const isKeyed = Object.entries(settings).some(([name, value]) => /^patroni\d /.test(name) && value !== 'false');
  return isKeyed && leader !== null && !/^patroni\d$/.test(leader);
}

/** Until 0.18.0, only a limit made a fault wait for its worst moment. */
function wasAimed({ userOptions: { rtoMs, rpoMs } = {} }: Tested): boolean {
  return (rtoMs ?? rpoMs) !== undefined;
}

/**
 * The passes of earlier releases that each release has retracted, newest first, as CHANGELOG.md lists them. Judging such
 * a run again is not enough: its faults may not have been at their worst, or too little was recorded.
 */
const RETRACTIONS: readonly { by: string; kind: string; applies: (tested: Tested) => boolean }[] = [
  // In a campaign and on a worker, the nodes did not find their own tags and settings.
  { by: '0.18.0', kind: "without your nodes' own tags and settings", applies: (tested) => tested.hasUnnamedSetting },
  // Patroni met 1.4 s less of these faults than their names say.
  {
    by: '0.18.0',
    kind: 'of a brief fault with a short retry_timeout',
    applies: (tested) =>
      wasAimed(tested) &&
      tested.hasShortRetry &&
      (tested.scenario === 'short-cut' || (tested.scenario === 'short-dcs-stall' && !tested.isFailsafe)),
  },
  // It was killed just after a cycle, when a watchdog still fires before the key expires.
  {
    by: '0.18.0',
    kind: 'of a Patroni that stayed dead beside its PostgreSQL',
    applies: (tested) => wasAimed(tested) && tested.scenario.startsWith('patroni-kill') && tested.hasOrphanedPrimary,
  },
  // Their dead hosts closed their connections, their cuts spared the clients, and they restarted Patroni early.
  { by: '0.17.0', kind: 'with --rto', applies: ({ userOptions }) => userOptions?.rtoMs !== undefined },
  { by: '0.17.0', kind: 'with --config', applies: ({ userOptions }) => userOptions?.config !== undefined },
  {
    by: '0.17.0',
    kind: 'with an application',
    applies: ({ hasService, hasFunction = false }) => hasService || hasFunction,
  },
  { by: '0.17.0', kind: 'of a drill', applies: ({ isOfDrill = false }) => isOfDrill },
  {
    by: '0.16.0',
    kind: 'with --rpo on a running cluster',
    applies: ({ userOptions, projectOptions }) => userOptions?.rpoMs !== undefined && projectOptions !== undefined,
  },
  { by: '0.14.0', kind: 'in strict synchronous mode', applies: ({ isStrict }) => isStrict },
  { by: '0.14.0', kind: 'on a busy machine', applies: ({ isBusyCampaign = false }) => isBusyCampaign },
  {
    by: '0.13.0',
    kind: 'with --set or --rpo',
    applies: ({ userOptions: { set, rpoMs } = {} }) => (set ?? rpoMs) !== undefined,
  },
  { by: '0.13.0', kind: 'against a baseline', applies: ({ hasBaseline = false }) => hasBaseline },
  {
    by: '0.13.0',
    kind: 'with several routes or promotions',
    applies: ({ hasSeveralRoutes, hasSeveralFailovers = false }) => hasSeveralRoutes || hasSeveralFailovers,
  },
];

const RETRACTED = 'It passed, but a later release has retracted that pass.';

/** Why a pass proves nothing, in a sentence; undefined if it stands. */
export function explainRetraction(tested: Tested): string | undefined {
  const releases = tested.recordedBy ?? [tested.harnessVersion ?? null];
  for (const { by, kind, applies } of RETRACTIONS) {
    const old = releases.find((release) => release === null || !isSince(release, by));
    if (old !== undefined && applies(tested))
      return `It was recorded by ${old ?? 'a release before 0.9.0'}, whose passes ${kind} could be wrong. ${by} has retracted them.`;
  }
  return undefined;
}

/** A PostgreSQL that ends with its Patroni acknowledges no write this long after the kill. */
const ORPHANED_MS = 500;

function hasWrittenOn({ leader, timings }: RunResult): boolean {
  const { T0, T1 } = timings.milestones;
  return leader.after !== leader.before && !!T0 && !!T1 && T1.atMs - T0.atMs > ORPHANED_MS;
}

/** What the reader of a stored run has to know if it passed, and a later release has retracted that pass. */
function describeRetractedRun(result: RunResult): string | undefined {
  if (result.verdict !== 'pass') return undefined;
  // The index does not require the settings of a run.json.
  const settings = result.settings as RunResult['settings'] | undefined;
  const reason = explainRetraction({
    ...result,
    isStrict: settings?.['synchronous_mode_strict'] === 'on',
    hasService: result.clients?.some(({ service }) => service) === true,
    hasFunction: result.clients?.some(({ isFunction }) => isFunction) === true,
    // Drills had a tag of their own until they became the scenarios of the list.
    isOfDrill: (result.tags as RunResult['tags'] | undefined)?.includes('audit') === true,
    hasSeveralRoutes: (result.routes?.length ?? 0) > 1,
    hasSeveralFailovers: result.failovers.length > 1,
    hasShortRetry: Number.parseFloat(settings?.['retry_timeout'] ?? '') < ENOUGH_RETRY_TIMEOUT_S,
    isFailsafe: settings?.['failsafe_mode'] === 'on',
    hasOrphanedPrimary: settings?.['synchronous_mode'] === 'off' && hasWrittenOn(result),
    hasUnnamedSetting: hasUnnamedSetting(settings ?? {}, result.leader.before),
  });
  return reason && `Repeat this run. ${reason}`;
}

/** Returns a stored run's result, which is inconclusive if a later release has retracted its pass. */
export function applyRetraction(result: RunResult): RunResult {
  const cause = describeRetractedRun(result);
  if (cause === undefined) return result;
  return { ...result, verdict: 'inconclusive', isRetracted: true, headline: RETRACTED, cause, act: null };
}

/** For the headline of an index. */
export function askToRepeat(many: number, kind: 'run' | 'campaign'): string {
  return many === 1
    ? `A later release has retracted the pass of one ${kind}: repeat this ${kind}.`
    : `A later release has retracted the passes of ${plural(many, kind)}: repeat them.`;
}
