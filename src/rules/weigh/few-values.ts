import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import {
  applyFacts,
  CLUSTER_OPTION,
  ENTRY_OPTION,
  NODES_OPTION,
  RESTART,
  UNIT_OPTION,
  WATCHDOG_OPTION,
} from '../../cluster/source/facts.js';
import { UsageError } from '../../core/errors.js';
import { importSource } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import type { Objectives, Warning } from '../rule.js';
import { markAccepted } from './acceptances.js';
import { describeAssumption } from './assumptions.js';
import { promisesOf } from '../../verdict/hazards/promises.js';
import { OBJECTIVES, wouldFail, type ListFailures } from './failure.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from './configuration.js';
import type { Alternatives, ObjectiveName, Standard, Untested } from './standard.js';
import type { Input, Stack } from '../../deployment/input/input.js';
import { AFFECTED, listDifferences, listOpenParts } from './untested.js';
import { bootstrapConfig } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import { GUESSES, type Unknown } from '../../deployment/sources/table/alternatives.js';
import { CONTRADICTED } from '../../deployment/sources/table/check-stated.js';
import { tabulateImport } from '../../deployment/sources/table/tabulate.js';
import type { ClusterTable } from '../../cluster/topology/cluster-table.js';
import { SITES_CONTRADICTED } from '../../deployment/sites.js';
import { applySet } from './apply-set.js';
import { formatList } from '../../core/words.js';
import { formatAnyOf } from '../../deployment/describe.js';

/** An unknown with few possible values is judged with each of them. Where all agree, its value does not matter. */

/** What the rules say with one value. `isOpen`: a doubt still asks for the same option. */
interface Outcome {
  value: string;
  warnings: Warning[];
  standard: Standard;
  isOpen: boolean;
  /** The names of the twin's untested parts. */
  parts: string[];
  table: ClusterTable;
}

function defineRelease(program: 'etcd' | 'patroni', title: string, releases: readonly string[]): Unknown {
  return {
    option: `--running ${program}=VERSION`,
    listValues: ({ source }) =>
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
    listValues: ({ source }) =>
      (['present', 'absent'] as const).map((watchdog) => ({
        value: watchdog,
        source: applyFacts(source, { watchdog }),
      })),
    describe: ([value]) => `${value === 'present' ? 'with' : 'without'} a watchdog device`,
  },
  ...GUESSES,
  defineRelease('etcd', 'etcd', ['3.3.27', '3.4.37', '3.5.16', '3.6.4']),
  defineRelease('patroni', 'Patroni', ['2.1.7', '3.3.8', '4.0.7', '5.0.0']),
  {
    option: '--show-config FILE',
    listValues: ({ source }) => {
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
    listValues: ({ source, deployment: { parsed } }) => {
      if (source.configCommands?.length || source.differences.some(({ kind }) => kind === 'unread')) return [];
      return parsed.patroni.nodes.map(({ values }, index) => {
        const value = scalarText(values['name']) || `node${index + 1}`;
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
    const { option, guess } = unknown;
    const dependent = listDependent(input, warnings, option);
    // A doubt may ask for a release already.
    const isTried = guess && isGuessed(input, guess) && (isOfTable(option) || dependent.length === 0);
    const names = guess ? (isTried ? OBJECTIVES : []) : dependent;
    const outcomes = names.length > 0 ? await judgeEach(unknown, input, objectives) : [];
    if (outcomes.length === 0 || outcomes.some(({ isOpen }) => isOpen)) continue;
    warnings = warnings.map((warning) => makeCertain(warning, option, outcomes));
    const compare = guess ? compareGuesses : compareOutcomes;
    alternatives.push(...names.flatMap((objective) => compare(objective, unknown, outcomes, listFailures)));
    if (guess && isOfTable(option))
      warnings = warnings.map((warning) => restOnGuess(warning, guess.subject, outcomes, listFailures));
  }
  return { warnings, alternatives };
}

/**
 * Returns the untested parts, each with the objectives that no value of its unknown misses. The guesses that can turn an
 * objective are added as one more part.
 */
export function markAgreed(untested: readonly Untested[], alternatives: readonly Alternatives[]): Untested[] {
  const marked = untested.map((part) => ({
    ...part,
    // Open edges share their option with the guesses about hosts, and no value of those closes them.
    agreed: alternatives.flatMap(({ option, objective, text }) =>
      option === part.option && option !== CLUSTER_OPTION && !text ? objective : [],
    ),
  }));
  const turning = alternatives.filter(({ subject, text }) => subject !== undefined && text !== undefined);
  const guesses = [...Map.groupBy(turning, ({ option }) => option)].flatMap(([option, same]): Untested | [] => {
    // These two are untested parts anyway.
    if (option === NODES_OPTION || option === ENTRY_OPTION) return [];
    const agreed = OBJECTIVES.filter((name) => same.every(({ objective }) => objective !== name));
    const reason = `Guessed: ${formatList(same.flatMap(({ subject }) => subject ?? []))}.`;
    const acceptable = option === UNIT_OPTION ? [RESTART] : undefined;
    return { part: 'cluster', kind: 'assumed', isGuess: true, option, agreed, reason, acceptable };
  });
  return [...marked, ...guesses];
}

/** Whether the block `cluster` of the answers settles the guesses with this option. */
export function isOfTable(option: string | undefined): boolean {
  return option === CLUSTER_OPTION || option === NODES_OPTION || option === ENTRY_OPTION;
}

/** A running cluster takes no answers, and the user may have accepted a guess by its name. */
function isGuessed(input: Input, { subjects }: NonNullable<Unknown['guess']>): boolean {
  const own = listDifferences(input).filter(({ guess }) => guess !== undefined && subjects.includes(guess));
  const isOpen = own.some(({ name = '' }) => !Object.hasOwn(input.accepted ?? {}, name));
  return isOpen && (!input.imported?.source.hosts || own.some(({ kind }) => kind === 'assumed'));
}

/** Returns the objectives that a doubt with this option leaves undecided. */
function listDependent(input: Input, warnings: readonly Warning[], option: string): ObjectiveName[] {
  const parts = listOpenParts(input).filter(({ guess }) => guess !== 'edges');
  const ofParts = parts.flatMap((part) => (part.option === option ? AFFECTED[part.affects] : []));
  const ofWarnings = warnings.flatMap(({ restsOn, rulesOut }) => (restsOn?.option === option && rulesOut) || []);
  return [...new Set([...ofParts, ...ofWarnings])];
}

/** A value that the files contradict, such as fewer nodes than they name, is not a possible one. */
async function judgeEach({ option, listValues }: Unknown, input: Input, objectives: Objectives): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const values = input.imported ? listValues(input.imported) : [];
  for (const { value, source } of values.length > 1 ? values : []) {
    try {
      const imported = await importSource(source);
      const stack = keepChoices(await parseImported(imported, {}), input);
      const own = applySet({ ...input, imported, stack, running: imported.running });
      const warnings = await warningsOf(own, objectives);
      const configuration = await configurationOf(own);
      const standard = { configuration, promises: promisesOf(configuration), objectives };
      outcomes.push({
        value,
        standard,
        warnings: markAccepted(warnings, input.accepted),
        isOpen: listDependent(own, warnings, option).length > 0,
        table: tabulateImport(imported),
        parts: listOpenParts(own).map(({ name }) => name),
      });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      if (!['NODE_COUNT', CONTRADICTED, SITES_CONTRADICTED].includes(error.code)) return [];
    }
  }
  return outcomes;
}

/** The settings that the command has changed, as with `--set`, hold with every value. */
function keepChoices(stack: Stack, { stack: chosen, ownStack }: Input): Stack {
  if (!ownStack) return stack;
  const listChanged = <Values extends object>(now: Values | undefined, before: Values | undefined): Partial<Values> =>
    Object.fromEntries(
      Object.entries(now ?? {}).filter(([key, value]) => !isDeepStrictEqual(value, Reflect.get(before ?? {}, key))),
    ) as Partial<Values>;
  const changed = (['settings', 'patroni', 'postgresql', 'local'] as const).flatMap((key) => {
    const values = listChanged<object>(chosen[key], ownStack[key]);
    return Object.keys(values).length > 0 ? [[key, { ...stack[key], ...values }] as const] : [];
  });
  return { ...stack, ...Object.fromEntries(changed), ...(chosen.replication && { replication: chosen.replication }) };
}

/** A warning that decides a failure with only some values of a guess is not the user's mistake, and gets no fix. */
function restOnGuess(warning: Warning, subject: string, outcomes: readonly Outcome[], list: ListFailures): Warning {
  const decides = ({ warnings, standard }: Outcome): boolean =>
    warnings.some(
      (one) =>
        one.about === warning.about &&
        one.of === warning.of &&
        OBJECTIVES.some((name) => wouldFail(one, name, standard, list(standard))),
    );
  const deciding = outcomes.filter(decides);
  const isElsewhere = ({ warnings }: Outcome): boolean =>
    warnings.some(({ about, of }) => about === warning.about && of === warning.of);
  if (warning.restsOn || !outcomes[0] || !deciding.includes(outcomes[0]) || outcomes.every(isElsewhere)) return warning;
  const restsOn = { subject, assumed: outcomes[0].value, option: CLUSTER_OPTION };
  return { ...warning, restsOn, fix: undefined, whyNoFix: `It rests on a guess about ${subject}.` };
}

/** A guess stays open where its values differ and share only an estimate, since a run can overturn that. */
function compareGuesses(
  objective: ObjectiveName,
  { option, guess, describe }: Unknown,
  outcomes: readonly Outcome[],
  listFailures: ListFailures,
): Alternatives[] {
  const listRuling = ({ warnings, standard }: Outcome): Warning[] =>
    warnings.filter((one) => wouldFail(one, objective, standard, listFailures(standard)));
  const isCommon = ({ about }: Warning): boolean =>
    outcomes.every((one) => listRuling(one).some((other) => other.about === about));
  const listOwn = (one: Outcome): string[] => [
    ...listRuling(one).flatMap((warning) => (isCommon(warning) ? [] : `\`${warning.about}\``)),
    ...one.parts.flatMap((name) =>
      outcomes.every(({ parts }) => parts.includes(name)) ? [] : `${name} is not tested`,
    ),
  ];
  const [worse = [], better = []] = [true, false].map((isWorse) =>
    outcomes.filter((one) => listOwn(one).length > 0 === isWorse),
  );
  const name = (some: readonly Outcome[]): string => describe(some.map(({ value }) => value));
  const common = { option, objective, subject: guess?.subject, routes: outcomes.map(({ table }) => table) };
  const isCertain = (one: Warning): boolean => isCommon(one) && !one.isEstimate && !one.restsOn;
  if (outcomes.every((one) => listRuling(one).some(isCertain))) return [{ ...common, text: undefined }];
  if (worse.length > 0) {
    const missed = `missed ${name(worse)} (${[...new Set(worse.flatMap(listOwn))].join(', ')})`;
    const met = better.some((one) => listRuling(one).length === 0) ? `met ${name(better)}, and ` : '';
    return [{ ...common, text: `As far as the files show, ${OBJECTIVE_NAMES[objective]} is ${met}${missed}.` }];
  }
  const estimate = (one: Outcome | undefined): number => one?.standard.configuration.estimateMs ?? 0;
  const slowest = outcomes.toSorted((a, b) => estimate(b) - estimate(a)).slice(0, 1);
  const ms = estimate(slowest[0]) - estimate(outcomes[0]);
  const mayMiss =
    objective === 'rto' && ms > 0 && outcomes.some((one) => listRuling(one).some(({ isEstimate }) => isEstimate));
  const text = `The outage can be ${Math.ceil(ms / 1000)} s longer ${name(slowest)}.`;
  return [{ ...common, text: undefined, ...(mayMiss && { longer: { ms, text } }) }];
}

const OBJECTIVE_NAMES: Readonly<Record<ObjectiveName, string>> = {
  rto: 'the RTO',
  rpo: 'the RPO',
  'one-primary': 'the rule of one primary',
  integrity: 'the recovery of all nodes',
};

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
