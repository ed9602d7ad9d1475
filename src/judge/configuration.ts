import { isDcs, recordedDcs } from '../components/dcs-models.js';
import { readTags } from '../components/patroni/tags.js';
import { isTruthy, parseBoolean, scalarText, sectionOf } from '../components/patroni/values.js';
import type { Scenario } from '../scenario/schema.js';
import type { Analysis } from './analysis.js';
import { predict } from './predictions.js';
import type { Configuration } from './promises.js';

type Stack = Scenario['stack'];

/** The configuration that a run found in force; null where it found none. */
export function configurationOfRun({
  facts,
  scenario: { stack },
}: Pick<Analysis, 'facts' | 'scenario'>): Configuration | null {
  const { config, start, patroniNodes, writePacingMs } = facts;
  if (!config || !start) return null;
  const version = start.versions.patroni;
  const prediction = { config, dcs: recordedDcs(start.nodes), writePacingMs, patroniVersion: version };
  return {
    patroni: config.patroni,
    version,
    nodes: patroniNodes.map((name) => ({ name, label: name, tags: readTags(stack.tags?.[name], version) })),
    dcsMembers: start.nodes.filter(({ role }) => isDcs(role)).length,
    failoverMs: predict({ ...prediction, mode: 'gone' }).outage.maxMs,
    ...writtenIn(stack, patroniNodes),
  };
}

/** What only the stack tells. That of a compose project tells nothing. */
export function writtenIn(
  stack: Stack,
  nodes: readonly string[],
): Pick<Configuration, 'rewind' | 'commitsWait' | 'hasWatchdog'> {
  if (stack.project) return {};
  return {
    rewind: rewindOf(stack, nodes),
    commitsWait: nodes.every((node) => commitsWaitOn(stack, node)),
    hasWatchdog: Boolean(stack.watchdog),
  };
}

/** That of the worst node. A twin has data checksums, so only the user's cluster can lack the hints. */
function rewindOf({ patroni, local }: Stack, nodes: readonly string[]): Configuration['rewind'] {
  const all = nodes.map((node) => {
    const own: Record<string, unknown> = {
      use_pg_rewind: true,
      ...sectionOf(patroni?.['postgresql']),
      ...local?.[node],
    };
    if (isTruthy(own['use_pg_rewind'])) return 'rewinds';
    return isTruthy(own['remove_data_directory_on_diverged_timelines']) ? 'clones' : 'off';
  });
  return (['off', 'clones'] as const).find((worse) => all.includes(worse)) ?? 'rewinds';
}

function commitsWaitOn({ postgresql, local }: Stack, node: string): boolean {
  const value = local?.[node]?.parameters?.['synchronous_commit'] ?? postgresql?.['synchronous_commit'];
  return parseBoolean(value) !== false && scalarText(value).toLowerCase() !== 'local';
}
