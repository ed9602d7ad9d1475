import type { Assumption, NextStep } from '../../cluster/source/origin.js';
import { CLUSTER_OPTION, DRILL_OPTION } from '../../cluster/source/facts.js';
import { requirement } from '../../deployment/fix.js';
import { placeOf } from '../../deployment/input/places.js';
import { isHarmless, type ClusterPart, type Change } from '../../cluster/topology/changes.js';
import type { Objectives, Warning } from '../rule.js';
import { describeAssumption, describeSubjects } from './assumptions.js';
import type { ObjectiveName, Untested, UntestedPart } from './standard.js';
import type { Input } from '../../deployment/input/input.js';
import { chooseStep, describeStep, findVariableOption } from './next-steps.js';
import { blamesAccount, dependsOnVariables, sharesConfiguration } from './scope.js';
import { addressLeftOut } from '../../deployment/input/without-address.js';

/** What an audit does not run as the user has it. An objective is met only on what was run. */

/** The client path decides which node gets the writes, but not whether the nodes form one cluster. */
export const AFFECTED: Readonly<Record<ClusterPart, readonly ObjectiveName[]>> = {
  way: ['rto', 'rpo', 'one-primary'],
  reads: ['integrity'],
  dcs: ['rto', 'rpo', 'one-primary', 'integrity'],
  settings: ['rpo'],
  promotion: ['rto', 'integrity'],
  restart: ['rto', 'rpo', 'one-primary'],
  rejoin: ['integrity'],
  sites: ['rto'],
  cluster: ['rto', 'rpo', 'one-primary', 'integrity'],
};

const DEFAULTS: Assumption = {
  subject: 'the dynamic configuration',
  assumed: "Patroni's defaults",
  option: '--show-config FILE',
};

const NO_SETTINGS: Untested = {
  part: 'settings',
  kind: 'assumed',
  option: DEFAULTS.option,
  reason: 'The files have no dynamic configuration, so whether commits wait for a standby is unknown.',
};

/** A reason names at most this many parts. The page lists all. */
const MOST_NAMED = 3;

/** Returns the twin's differences in the user's own words: those of `stack` have masked addresses. */
export function listDifferences({ stack, imported }: Input): Change[] {
  return (imported?.stack ?? stack).changes ?? [];
}

/** Returns the differences that are not harmless, also the accepted ones. */
export function listUntestedParts(input: Input): UntestedPart[] {
  const { stack, whyNoAddress, accepted = {} } = input;
  if (stack.project) return [];
  const ofEngine = whyNoAddress === undefined ? [] : [addressLeftOut(whyNoAddress)];
  return [...listDifferences(input), ...ofEngine]
    .filter((one) => !isHarmless(one))
    .map((difference) => {
      const { at, was, why, kind, overrules, changesSettings, affects = 'cluster', name: words = was } = difference;
      const option = findVariableOption(difference, input.imported?.source) ?? difference.option;
      // A name must be one word of a shell, and a key of YAML.
      const name =
        words
          .match(/[\p{L}\p{N}_./-]+/gu)
          ?.join('-')
          .replace(/^-+/, '') || affects;
      return {
        name,
        at,
        was,
        why,
        kind,
        affects,
        option,
        overrules,
        changesSettings,
        otherRoute: difference.otherRoute,
        file: difference.file,
        guess: difference.guess,
        onlyAdds: difference.onlyAdds,
        isAfterRewind: difference.isAfterRewind,
        accepted: Object.hasOwn(accepted, name) ? accepted[name] : undefined,
      };
    });
}

export function listOpenParts(input: Input): UntestedPart[] {
  return listUntestedParts(input).filter(({ accepted }) => accepted === undefined);
}

/** Returns the reasons for which objectives stay undecided, unread configuration first. */
export function explainUntested(input: Input, objectives: Objectives): Untested[] {
  const groups = Map.groupBy(listOpenParts(input), ({ affects, kind, option }) =>
    [affects, LABELS[kind], option].join(),
  );
  const all = [...groups.values()].flatMap((same) =>
    same[0] ? explainParts(same[0], same, chooseStep(same[0], input, objectives)) : [],
  );
  const rank = ({ part, kind }: Untested): number =>
    kind === 'unread' ? 0 : isOpenWithoutDrills({ untested: part, untestedKind: kind }) ? 1 : 2;
  if (lacksDynamicConfig(input) && objectives.rpoMs !== undefined)
    all.unshift({ ...NO_SETTINGS, ...chooseStep(NO_SETTINGS, input, objectives) });
  return all.toSorted((a, b) => rank(a) - rank(b));
}

const LABELS: Readonly<Partial<Record<Change['kind'], string>>> = { assumed: 'Assumed', unread: 'Not read' };

function explainParts(first: UntestedPart, same: readonly UntestedPart[], step: NextStep): Untested {
  const { affects, kind } = first;
  const subjects = [...Map.groupBy(same, (one) => one.was).values()].map(describeSubjects);
  const more = subjects.length > MOST_NAMED ? ` and ${subjects.length - MOST_NAMED} more` : '';
  const reason = `${LABELS[kind] ?? 'Not tested'}: ${subjects.slice(0, MOST_NAMED).join(', ')}${more}.`;
  const acceptable = same.some(({ changesSettings }) => changesSettings) ? undefined : same.map(({ name }) => name);
  const isGuess = same.every(({ guess }) => guess === 'nodes' || guess === 'entry' || step.option === CLUSTER_OPTION);
  return { part: affects, kind, ...step, acceptable, reason, parts: same, ...(isGuess && { isGuess }) };
}

/** Says what settles a part, and what accepting it would mean. */
export function describeNext({ name, kind, changesSettings }: UntestedPart, step: NextStep): string {
  const meaning = kind === 'assumed' ? 'the assumption to be true' : 'it to do nothing';
  const accepting = ` \`--accept ${name}=REASON\` takes ${meaning}.`;
  const orFile = step.command && step.option?.includes(' FILE') ? `, or give \`${step.option}\`` : '';
  return `${describeStep(step)}${orFile}.${changesSettings ? '' : accepting}`;
}

/** Without any file, Patroni's defaults are what is audited, so nothing is lacking. */
export function lacksDynamicConfig({ imported, stack }: Input): boolean {
  const { patroni, nodes, haproxy } = imported?.deployment ?? {};
  return !stack.project && patroni?.dynamic?.keys.length === 0 && (!!nodes?.files.size || !!haproxy?.instances[0]);
}

/**
 * Whether a part keeps an objective from being met. Where the files meet it with every value of an unknown, a run still
 * needs the true value, since it ran with only one. A guess in the table of the cluster is the exception.
 */
export function leavesOpen({ part, isGuess, agreed = [] }: Untested, objective: ObjectiveName, hasRun = true): boolean {
  if (!AFFECTED[part].includes(objective)) return false;
  return !agreed.includes(objective) || (hasRun && !isGuess);
}

/** Returns the first part that keeps an objective from being met. */
export function findUntested(objective: ObjectiveName, untested: readonly Untested[] = []): Untested | undefined {
  return untested.find((part) => leavesOpen(part, objective));
}

/** Whether `--static` leaves an objective undecided. The rules read the DCS's files whichever DCS the twin would run. */
export function isOpenWithoutDrills({
  untested,
  untestedKind,
}: {
  untested?: Untested['part'];
  untestedKind?: Untested['kind'];
}): boolean {
  return untested !== undefined && (untested !== 'dcs' || untestedKind === 'assumed' || untestedKind === 'unread');
}

/** Marks a warning that missing or unread configuration may overrule. Its assumption becomes a precondition of its fix. */
export function markAssumed(input: Input, warning: Warning, objectives: Objectives): Warning {
  const { cause, fix } = warning;
  const blamed = cause ?? fix?.edits[0];
  if (lacksDynamicConfig(input) && blamed?.of === 'dynamic' && placeOf(input, blamed) === null)
    return { ...warning, isGuess: true, rulesOut: undefined, restsOn: DEFAULTS };
  const unread = findOverruling(input, warning) ?? findHiddenVariables(input, warning);
  // Passwords are often kept out of the files, so an unread part explains one better than an edited pg_hba.conf does.
  const own = unread && blamesAccount(warning) ? undefined : warning.restsOn;
  const assumption =
    own ??
    (unread && { subject: `the effect of ${describeSubjects([unread])}`, assumed: 'none', option: unread.option });
  if (!assumption) return warning;
  const step = chooseStep({ option: assumption.option, kind: own ? 'assumed' : 'unread' }, input, objectives);
  const ofAcceptance = `--accept ${unread?.name}=REASON`;
  const restsOn = {
    ...assumption,
    ...step,
    option: step.option ?? (step.breaksCluster ? DRILL_OPTION : (step.command ?? ofAcceptance)),
  };
  return {
    ...warning,
    restsOn,
    fix: fix && { ...fix, preconditions: [...fix.preconditions, requirement(describeAssumption(restsOn))] },
  };
}

/** Returns the unread part that may make a warning wrong. */
export function findOverruling(input: Input, warning: Warning): UntestedPart | undefined {
  return listOpenParts(input).find((part) => mayOverrule(part, warning, input));
}

/** Whether the twin runs without a part, which no file or answer can change. */
export function isLeftOut({ kind, option }: UntestedPart): boolean {
  return kind === 'left-out' || (kind === 'unread' && option === DRILL_OPTION);
}

/** A cluster that runs has working addresses and logins. If its files lack them, its unread variables may have them. */
export function findHiddenVariables(input: Input, warning: Warning): Change | undefined {
  if (!dependsOnVariables(warning)) return undefined;
  const isOpen = ({ name = '' }: Change): boolean => !Object.hasOwn(input.accepted ?? {}, name);
  return listDifferences(input).find((one) => one.kind === 'default' && one.overrules !== undefined && isOpen(one));
}

function mayOverrule(part: UntestedPart, warning: Warning, input: Input): boolean {
  const { kind, affects, onlyAdds } = part;
  const { rulesOut, cause } = warning;
  if (onlyAdds && cause?.of === 'dynamic' && placeOf(input, cause) !== null) return false;
  const isAffected = affects === 'cluster' || (rulesOut !== undefined && AFFECTED[affects].includes(rulesOut));
  return kind === 'unread' && isAffected && sharesConfiguration(part, warning, input.imported?.source);
}
