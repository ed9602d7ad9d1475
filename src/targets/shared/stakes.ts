import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import type { Impact, Stake } from '../../cluster/state/kind.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { stakesIn } from '../../cluster/state/registry.js';
import { NotPossibleError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { impactOf } from './impact.js';
import { lackingConsent, planOf, type PlannedCluster } from './plan.js';

/** More names of one kind are shown as `kind:*`. */
const MOST_NAMES = 5;

/** What a scenario can touch of a cluster's state. @throws NotPossibleError as `planOf` */
export function stakesOf(scenario: Scenario, cluster: PlannedCluster, state: StateReading): Stake[] {
  return stakesIn(state, predictImpact(scenario, cluster, state));
}

/** The most that a scenario can do to a cluster in this state. @throws NotPossibleError as `planOf` */
export function predictImpact(scenario: Scenario, cluster: PlannedCluster, state: StateReading): Impact {
  const config = readDynamicConfig(state.dcs?.config);
  return impactOf(scenario, cluster, {
    leader: state.dcs?.leader ?? null,
    failsafeMode: config.failsafe_mode,
    // Settings that could not be read may be the worst.
    primaryStartTimeoutMs: state.dcs ? config.primary_start_timeout * 1000 : 0,
    keySafeMs: state.dcs ? (config.ttl - config.loop_wait - config.retry_timeout) * 1000 : 0,
  });
}

/** Whether a stake needs a consent that was not given. `table:*` consents to all tables. */
export function isLacking({ consent: name }: Pick<Stake, 'consent'>, given: readonly string[] = []): boolean {
  return name !== undefined && !given.includes(name) && !given.includes(wildcardOf(name));
}

/** The names of the consents that lack, short enough to be typed. */
export function lackingNames(stakes: readonly Pick<Stake, 'consent'>[], given?: readonly string[]): string[] {
  const names = [...new Set(stakes.flatMap((stake) => (isLacking(stake, given) && stake.consent) || []))];
  const isMany = (name: string): boolean =>
    names.filter((one) => wildcardOf(one) === wildcardOf(name)).length > MOST_NAMES;
  return [...new Set(names.map((name) => (isMany(name) ? wildcardOf(name) : name)))];
}

const wildcardOf = (name: string): string => name.replace(/:.*/, ':*');

/** `--allow-faults` with the names that were given, and these. */
function consentOption({ target, description }: PlannedCluster, names: readonly string[]): string {
  const given = target.consent?.length ? target.consent : [description.name];
  return `--allow-faults ${shellQuoted([...new Set([...given, ...names])].join(','))}`;
}

/**
 * The refusal of a scenario whose stakes lack consent. Others on the cluster's hosts are left to
 * `requireConsentedPlan`, but the hint has their names too.
 */
export function whyNotConsented(
  stakes: readonly Stake[],
  scenario: Scenario,
  cluster: PlannedCluster,
): NotPossibleError | undefined {
  const { consent = [] } = cluster.target;
  const others = lackingConsent(planOf(scenario, cluster), consent);
  const lacking = lackingNames(stakes, consent).filter((name) => !others.includes(name));
  if (lacking.length === 0) return undefined;
  const onlyCutsOff = stakes.every((stake) => stake.cutsOff || !isLacking(stake, consent));
  const harm = onlyCutsOff ? 'cut off clients' : 'cause permanent loss';
  return new NotPossibleError(`it can ${harm}, and --allow-faults does not name ${lacking.join(', ')}`, {
    code: 'NOT_ALLOWED',
    hint: `To accept that: ${consentOption(cluster, [...others, ...lacking])}`,
  });
}
