import { stringify } from 'yaml';
import { applyFacts, NODES_OPTION, WATCHDOG_OPTION } from '../../cluster/source/facts.js';
import type { Source } from '../../cluster/source/source.js';
import { UsageError } from '../../core/errors.js';
import { importSource } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import type { Objectives, Warning } from '../rule.js';
import { describeAssumption } from './assumptions.js';
import { promisesOf } from '../../verdict/hazards/promises.js';
import { wouldFail, type ListFailures } from './failure.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from './configuration.js';
import type { Alternatives, ObjectiveName, Standard, Untested } from './standard.js';
import type { Input } from '../../deployment/input/input.js';
import { AFFECTED, listOpenParts } from './untested.js';
import { bootstrapConfig } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import type { LoadedDeployment } from '../../deployment/load.js';
import { formatAnyOf } from '../../deployment/describe.js';

/** An unknown with few possible values is judged with each of them. Where all agree, its value does not matter. */

interface Unknown {
  /** The option by which doubts ask for it. */
  option: string;
  /** Each possible value, as the source that has it. */
  listValues: (source: Source, deployment: LoadedDeployment) => { value: string; source: Source }[];
  /** Names some of its values, after "missed". */
  describe: (values: readonly string[]) => string;
}

/** What the rules say with one value. `isOpen`: a doubt still asks for the same option. */
interface Outcome {
  value: string;
  warnings: Warning[];
  standard: Standard;
  isOpen: boolean;
}

function defineRelease(program: 'etcd' | 'patroni', title: string, releases: readonly string[]): Unknown {
  return {
    option: `--running ${program}=VERSION`,
    listValues: (source) =>
      releases.map((release) => ({
        value: release.replace(/\.\d+$/, ''),
        source: { ...source, releases: { ...source.releases, [program]: release } },
      })),
    describe: (values) => `with ${title} ${formatAnyOf(values)}`,
  };
}

const UNKNOWNS: readonly Unknown[] = [
  {
    option: WATCHDOG_OPTION,
    listValues: (source) =>
      (['present', 'absent'] as const).map((watchdog) => ({
        value: watchdog,
        source: applyFacts(source, { watchdog }),
      })),
    describe: ([value]) => `${value === 'present' ? 'with' : 'without'} a watchdog device`,
  },
  {
    option: NODES_OPTION,
    listValues: (source) => {
      // Beside a project of one node, other hosts may run more than copies of that node.
      if (source.differences.some(({ option }) => option === NODES_OPTION)) return [];
      // Nobody asks how a cluster of one node fails over.
      return [2, 3, 4].map((nodes) => ({ value: `${nodes}`, source: applyFacts(source, { nodes }) }));
    },
    describe: (values) => `with ${formatAnyOf(values.map((value) => (value === '4' ? 'more' : value)))} nodes`,
  },
  defineRelease('etcd', 'etcd', ['3.3.27', '3.4.37', '3.5.16', '3.6.4']),
  defineRelease('patroni', 'Patroni', ['2.1.7', '3.3.8', '4.0.7', '5.0.0']),
  {
    option: '--show-config FILE',
    listValues: (source) => {
      const { configCommands: all = [] } = source;
      const lines = new Set(all.flatMap(({ path, line, isConditional }) => (isConditional ? `${path}:${line}` : [])));
      if (lines.size !== 1) return [];
      return [
        { value: 'runs', source: { ...source, configCommands: all.map((one) => ({ ...one, isConditional: false })) } },
        { value: 'does not run', source: { ...source, configCommands: all.filter((one) => !one.isConditional) } },
      ];
    },
    describe: ([value]) => `if edit-config ${value}`,
  },
  {
    option: '--show-config FILE',
    // Only the bootstrap.dcs of the node that has made the cluster is in force, unless something else writes it.
    listValues: (source, { parsed }) => {
      if (source.configCommands?.length || source.differences.some(({ kind }) => kind === 'unread')) return [];
      return parsed.patroni.nodes.map(({ values }, index) => {
        const value = scalarText(values['name']) || `node ${index + 1}`;
        return { value, source: { ...source, dynamic: { path: value, text: stringify(bootstrapConfig(values)) } } };
      });
    },
    describe: (values) => `if ${formatAnyOf(values)} has made the cluster`,
  },
];

/** Makes the warnings certain that hold with every value, and returns each objective's results beside them. */
export async function weighUnknowns(
  input: Input,
  objectives: Objectives,
  given: readonly Warning[],
  listFailures: ListFailures,
): Promise<{ warnings: Warning[]; alternatives: Alternatives[] }> {
  let warnings = [...given];
  const alternatives: Alternatives[] = [];
  for (const unknown of UNKNOWNS) {
    const { option } = unknown;
    const names = listDependent(input, warnings, option);
    const outcomes = names.length > 0 ? await judgeEach(unknown, input, objectives) : [];
    if (outcomes.length === 0 || outcomes.some(({ isOpen }) => isOpen)) continue;
    warnings = warnings.map((warning) => makeCertain(warning, option, outcomes));
    alternatives.push(...names.flatMap((objective) => compareOutcomes(objective, unknown, outcomes, listFailures)));
  }
  return { warnings, alternatives };
}

/** Returns the untested parts, each with the objectives that no value of its unknown misses. */
export function markAgreed(untested: readonly Untested[], alternatives: readonly Alternatives[]): Untested[] {
  return untested.map((part) => ({
    ...part,
    agreed: alternatives.flatMap(({ option, objective, text }) => (option === part.option && !text ? objective : [])),
  }));
}

/** Returns the objectives that a doubt with this option leaves undecided. */
function listDependent(input: Input, warnings: readonly Warning[], option: string): ObjectiveName[] {
  const ofParts = listOpenParts(input).flatMap((part) => (part.option === option ? AFFECTED[part.affects] : []));
  const ofWarnings = warnings.flatMap(({ restsOn, rulesOut }) => (restsOn?.option === option && rulesOut) || []);
  return [...new Set([...ofParts, ...ofWarnings])];
}

/** A value that the files contradict, such as fewer nodes than they name, is not a possible one. */
async function judgeEach({ option, listValues }: Unknown, input: Input, objectives: Objectives): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const { value, source } of input.imported ? listValues(input.imported.source, input.imported.deployment) : []) {
    try {
      const imported = await importSource(source);
      const own = { ...input, imported, stack: await parseImported(imported, {}), running: imported.running };
      const warnings = await warningsOf(own, objectives);
      const configuration = await configurationOf(own);
      const standard = { configuration, promises: promisesOf(configuration), objectives };
      outcomes.push({
        value,
        standard,
        warnings: warnings.map((one) => ({ ...one, accepted: input.accepted?.[one.about] })),
        isOpen: listDependent(own, warnings, option).length > 0,
      });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      if (error.code !== 'NODE_COUNT') return [];
    }
  }
  return outcomes;
}

function makeCertain(warning: Warning, option: string, outcomes: readonly Outcome[]): Warning {
  const isSame = ({ about, rulesOut, restsOn }: Warning): boolean =>
    about === warning.about && rulesOut === warning.rulesOut && !restsOn;
  const { restsOn: assumption, fix } = warning;
  if (assumption?.option !== option || !outcomes.every(({ warnings }) => warnings.some(isSame))) return warning;
  if (!fix) return { ...warning, restsOn: undefined };
  const [first, ...others] = fix.preconditions;
  const kept = others.filter(({ text }) => text !== describeAssumption(assumption));
  return { ...warning, restsOn: undefined, fix: { ...fix, preconditions: [first, ...kept] } };
}

function compareOutcomes(
  objective: ObjectiveName,
  unknown: Unknown,
  outcomes: readonly Outcome[],
  listFailures: ListFailures,
): Alternatives[] {
  const listRuling = ({ warnings, standard }: Outcome): Warning[] =>
    warnings.filter((one) => wouldFail(one, objective, standard, listFailures(standard)));
  const printRuling = (one: Outcome): string =>
    JSON.stringify(listRuling(one).map(({ about, restsOn }) => [about, restsOn]));
  // The same warnings stand against it with every value, so no answer changes anything.
  if (new Set(outcomes.map(printRuling)).size === 1) return [{ option: unknown.option, objective, text: undefined }];
  const missed = outcomes.filter((one) => listRuling(one).some(({ restsOn }) => !restsOn));
  const clear = outcomes.filter((one) => listRuling(one).length === 0);
  // With some value, another doubt decides.
  if (missed.length + clear.length < outcomes.length || clear.length === 0) return [];
  const describe = (some: readonly Outcome[]): string => unknown.describe(some.map(({ value }) => value));
  const rules = [...new Set(missed.flatMap(listRuling).map(({ about }) => `\`${about}\``))].join(', ');
  const text = `As far as the files show, it is met ${describe(clear)}, and missed ${describe(missed)} (${rules}).`;
  return [{ option: unknown.option, objective, text: missed.length > 0 ? text : undefined }];
}
