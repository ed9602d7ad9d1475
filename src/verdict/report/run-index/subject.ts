import { describeUnsupportedPair } from '../../../cluster/components/patroni/versions.js';
import { formatObjective } from '../../../scenario/file/user-options.js';
import type { RunResult } from '../../explain/run-result.js';
import { countChanges, formatRoutineChanges, tabulateChanges } from '../changes.js';
import { coded, small, strong, type Block, type Row, type Section } from '../document/model.js';
import { formatProfile, formatVersions } from '../format.js';
import { ACCEPTANCE } from '../../../scenario/file/acceptance-schema.js';

/** The settings that decide how long a failover takes, and what it can lose. */
const MAIN_SETTINGS = [
  'ttl',
  'loop_wait',
  'retry_timeout',
  'synchronous_mode',
  'synchronous_mode_strict',
  'failsafe_mode',
  'maximum_lag_on_failover',
];

const NO_LIMITS =
  'No RTO or RPO was given, so a pass means only that the cluster behaved as its settings predict. ' +
  'Add `--rto` and `--rpo` to hold every run to your own limits.';

/** Whether the runs are those of `--tag acceptance`. Two of them, chosen by name, are not. */
export function isAcceptanceTest(results: readonly RunResult[]): boolean {
  return results.length > 2 && results.every(({ tags }) => tags.includes(ACCEPTANCE));
}

/** The user's file or cluster, or else the profile of the built-in test cluster. */
export function nameConfiguration(result: RunResult): string {
  const { stackFile, projectOptions, replication } = result;
  if (projectOptions !== undefined) return `${formatProfile(result)}: ${projectOptions}`;
  const name = `${stackFile === undefined ? 'built-in, ' : ''}${formatProfile(result)}`;
  return replication === undefined ? name : `${name}, ${replication} replication`;
}

/** The configurations, versions and limits of the runs. A reader who gets only this page needs them. */
export function describeSubject(results: readonly RunResult[]): Section {
  const listDistinct = (describe: (result: RunResult) => string | undefined): string[] => [
    ...new Set(results.flatMap((result) => describe(result) ?? [])),
  ];
  const withCluster = ({ versions }: RunResult): boolean => versions.patroni !== '';
  const unsupported = listDistinct(({ versions }) => describeUnsupportedPair(versions));
  const [changes] = listDistinct((result) => countChanges(result.changes, result.projectOptions !== undefined));
  const rows: Row[] = [
    ['Measured on', listDistinct(describePlace)],
    ['Configuration', listDistinct(nameConfiguration)],
    ['Settings', formatSettings(results.filter(withCluster))],
    [
      'Versions',
      [
        listDistinct((result) => (withCluster(result) ? formatVersions(result.versions) : undefined)),
        unsupported.map((text) => strong(text, 'inconclusive')),
      ],
    ],
    ['Limits', results.length > 0 && listDistinct(describeLimits).map(coded)],
    ['Test cluster', changes && { text: `${changes}, listed at the end`, anchor: 'differences' }],
    [
      'Not covered',
      isAcceptanceTest(results) &&
        coded('Failures without a row below, such as a hanging disk (`disk-stall`), which no setting survives.'),
    ],
  ];
  return { id: 'subject', title: 'What was tested', blocks: { rows } };
}

function describePlace({ stackFile, projectOptions }: RunResult): string {
  if (projectOptions !== undefined) return 'the real cluster';
  return stackFile === undefined ? 'our own test cluster' : 'a copy of your cluster, in containers';
}

/** Some scenarios set a value of their own, so a setting can have several. */
function formatSettings(results: readonly RunResult[]): string {
  return MAIN_SETTINGS.flatMap((name) => {
    const values = new Set(results.flatMap(({ settings }) => settings[name] ?? []));
    return values.size === 0 ? [] : `${name} ${[...values].join(' or ')}`;
  }).join(' · ');
}

/** "RTO 30s, RPO 0"; empty without either. */
export function formatLimits({ userOptions: { rtoMs, rpoMs } = {} }: RunResult): string {
  return Object.entries({ RTO: rtoMs, RPO: rpoMs })
    .flatMap(([name, ms]) => (ms === undefined ? [] : `${name} ${formatObjective(ms)}`))
    .join(', ');
}

function describeLimits(result: RunResult): string {
  const limits = formatLimits(result);
  return limits === '' ? NO_LIMITS : `${limits}, in addition to what each scenario expects`;
}

/** How the test cluster differs from each of the user's configurations. */
export function listDifferences(results: readonly RunResult[]): Section {
  const byConfiguration = new Map(results.map((result) => [nameConfiguration(result), result.changes ?? []]));
  const blocks = [...byConfiguration].map(([name, changes]): Block => {
    const cells = tabulateChanges(changes);
    return (
      changes.length > 0 && [
        byConfiguration.size > 1 && strong(name),
        { columns: ['where', 'in your configuration', 'in the test cluster'], cells },
        small(formatRoutineChanges(changes)),
      ]
    );
  });
  return { id: 'differences', title: 'Differences from your configuration', foldedIn: ['html', 'markdown'], blocks };
}
