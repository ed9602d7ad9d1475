import { CLUSTER_OPTION, DRILL_OPTION } from '../../cluster/source/facts.js';
import type { ClusterPart } from '../../cluster/topology/changes.js';
import { formatList } from '../../core/words.js';
import { isAnswerable } from '../../deployment/input/answers.js';
import type { FileDoubt } from '../../scenario/file/files-say.js';
import { HARMS, type HarmKind } from '../../verdict/hazards/harms.js';
import { slowFailover } from '../kinds/slow-failover.js';
import type { Situation } from '../rule.js';
import { HARMS_OF, OBJECTIVES, wouldFail } from '../weigh/failure.js';
import { mayCause } from '../weigh/may-cause.js';
import { formatAnswer } from '../weigh/next-steps.js';
import type { Untested } from '../weigh/standard.js';
import { leavesOpen } from '../weigh/untested.js';
import { askAboutAssumption, askAboutGuess, askAboutLockOut, askAboutParts, askForDynamicConfig } from './ask.js';
import { listBlamedLines } from './blamed-lines.js';
import { describeFix } from './describe-fix.js';
import { askAboutGuesses } from './list-guesses.js';
import { isBesideProxy, locksOut } from './list-untested.js';
import { findRuledOut } from './list-warnings.js';
import type { Question } from './question.js';
import { unfencedLeader } from '../kinds/unfenced-leader.js';
import { NO_DEVICE } from '../kinds/units.js';
import { isOfTable } from '../weigh/few-values.js';

/** Returns what the twin leaves out or assumes, as far as it can change the answer to the question. */
export function listFileDoubts(question: Question): FileDoubt[] {
  const { untested = [] } = question.standard;
  const outlastsFiles = ({ kind }: Untested): boolean => kind !== 'assumed' && kind !== 'unread';
  if (question.input.awaitsFiles) return listOfParts(untested.filter(outlastsFiles), question);
  const isAsked = ({ isGuess, option }: Untested): boolean =>
    !!isGuess && isOfTable(option) && !!question.input.imported;
  const guesses = untested.filter((one) => isAsked(one) && one.parts);
  return [
    ...askAboutGuesses(listOfParts(guesses, question), question),
    ...listOfParts(
      untested.filter((one) => !isAsked(one)),
      question,
    ),
    ...listOfWarnings(question),
    ...listOfWatchdog(question),
    ...listOfLockOuts(question),
    ...listOfTimers(question),
    ...listOfCommits(question),
  ];
}

/** The situations in which each part is used. A part that is not listed is used in any failure. */
const USED_IN: Readonly<Partial<Record<ClusterPart, readonly Situation[]>>> = {
  sites: ['leader-site-lost', 'other-site-lost'],
  settings: ['leader-gone', 'postgres-dies', 'patroni-dies'],
  restart: ['unit-decides'],
  rejoin: ['leader-gone', 'handover', 'standby-gone', 'postgres-dies', 'patroni-dies'],
  promotion: ['leader-gone', 'handover', 'standby-gone', 'postgres-dies', 'patroni-dies', 'dcs-gone', 'holder-lost'],
};

function isUsed({ part, option }: Untested, { failure, scenario }: Question): boolean {
  if (part === 'reads') return scenario.expect.readOutage !== 'any' || scenario.expect.staleReads !== undefined;
  // The twin has only our proposal for an open edge, and each run uses it.
  if (option === CLUSTER_OPTION) return true;
  return USED_IN[part]?.some((situation) => failure.situations.includes(situation)) ?? true;
}

function listOfParts(all: readonly Untested[], question: Question): FileDoubt[] {
  const { standard, asked, input, failure } = question;
  return all.flatMap((untested): FileDoubt[] => {
    const parts = untested.parts?.filter((part) => !isBesideProxy(part, input));
    if (parts?.length === 0) return [];
    const affects = isUsed(untested, question) ? asked.filter((name) => leavesOpen(untested, name)) : [];
    const causes = listHarms(untested, question);
    if (affects.length + causes.length === 0) return [];
    const alternatives = standard.alternatives?.find(
      ({ option, objective }) => option === untested.option && affects.includes(objective),
    );
    const reason = [untested.reason, alternatives?.text].filter(Boolean).join(' ');
    const questions = parts
      ? askAboutParts(parts, question)
      : [untested.isGuess ? askAboutGuess(untested, alternatives?.text, question) : askForDynamicConfig(question)];
    const step = describeAnswer(untested, question);
    const isFallback = failure.situations.includes('leader-gone') && parts?.every(({ isAfterRewind }) => isAfterRewind);
    return [{ reason, step, questions, affects, ...(isFallback && { unlessRewound: true }), mayCause: causes }];
  });
}

/** Returns the harms that may come from the twin's stand-in. `outage-of-route`: only if the cluster had a leader in time. */
function listHarms(untested: Untested, { failure, warnings, standard }: Question): string[] {
  const { configuration } = standard;
  // No doubt overrules a warning that rests on nothing, so its outage stands whatever the answers are.
  const isTooLong = warnings.some(
    (one) => !one.restsOn && one.isEstimate && wouldFail(one, 'rto', standard, [failure]),
  );
  const isCause = (kind: HarmKind, missesWithAnyWay: boolean): boolean => {
    const misses = OBJECTIVES.find((name) => HARMS_OF[name].includes(kind));
    if (kind === 'outage' && isTooLong && untested.parts?.every(({ onlyAdds }) => onlyAdds)) return false;
    return mayCause(untested, { kind, misses }, { failure, configuration, missesWithAnyWay });
  };
  const harms: string[] = HARMS.filter((kind) => isCause(kind, true));
  const isOfRoute = failure.isSurvived && !harms.includes('outage') && isCause('outage', false);
  return isOfRoute ? [...harms, 'outage-of-route'] : harms;
}

const OF_DEAD_ROUTE: HarmKind[] = ['outage', 'hang', 'unanswered', 'read-outage'];

/** Returns the warnings that would decide the question if their assumptions were true. */
function listOfWarnings(question: Question): FileDoubt[] {
  const { warnings, standard, failure, asked } = question;
  return warnings.flatMap((warning): FileDoubt[] => {
    const { about, text, restsOn, accepted } = warning;
    // Some warnings ask only whether applications use what they are about.
    if (
      !restsOn ||
      restsOn.option === CLUSTER_OPTION ||
      (accepted !== undefined && restsOn.option === `--accept ${about}=REASON`)
    )
      return [];
    const weighed = { ...warning, rulesOut: findRuledOut(warning, question) };
    const affects = asked.filter((name) => wouldFail(weighed, name, standard, [failure]));
    if (affects.length === 0) return [];
    const [place = 'Your configuration'] = listBlamedLines(warning, question);
    const reason = `${place} may rule this result out: ${text}. That assumes ${restsOn.subject}: ${restsOn.assumed}.`;
    const questions = [askAboutAssumption(warning, question)];
    // A test cluster that does not form has only acted out the assumption.
    const causes = warning.symptoms?.some(({ harm }) => harm === 'no-cluster') ? ['no-cluster'] : [];
    const mayCause = warning.actedOut ? OF_DEAD_ROUTE : causes;
    return [{ reason, step: describeAnswer(restsOn, question), questions, rule: about, affects, mayCause }];
  });
}

/** A twin has no watchdog unless the files tell of one, so its hung leader may be a second primary that yours is not. */
function listOfWatchdog(question: Question): FileDoubt[] {
  const { warnings, standard, failure, input } = question;
  const warning = warnings.find(({ about }) => about === unfencedLeader.name);
  const isUnknown = standard.configuration.hasWatchdog === undefined && !input.stack.project;
  if (!warning || !isUnknown || !failure.situations.includes('patroni-hangs')) return [];
  const reason = 'Your files do not say whether the hosts have a watchdog device, and the test cluster has none.';
  const questions = [askAboutAssumption({ ...warning, restsOn: NO_DEVICE }, question)];
  return [
    { reason, step: describeAnswer(NO_DEVICE, question), questions, affects: [], mayCause: ['split-brain', 'loss'] },
  ];
}

/** Returns the logins and routes that a failover cuts off. Only the user knows whether an application needs them. */
function listOfLockOuts(question: Question): FileDoubt[] {
  if (!question.asked.includes('rto')) return [];
  return question.warnings.flatMap((warning): FileDoubt[] => {
    const { about, text, accepted, rulesOut } = warning;
    // What rules a limit out has failed the run, or is asked about with its assumption.
    if (accepted !== undefined || rulesOut || !locksOut(warning, question)) return [];
    const reason = `An application may be locked out: ${text}.`;
    const step = describeAnswer({ acceptable: [about] }, question);
    return [
      { reason, step, questions: [askAboutLockOut(warning, question)], rule: about, affects: ['rto'], mayCause: [] },
    ];
  });
}

/** The twin's DCS is quicker than one whose timers no file tells. */
function listOfTimers(question: Question): FileDoubt[] {
  const { standard, failure } = question;
  const { assumed } = standard.configuration;
  const waitsForKey = failure.situations.some((one) => one === 'leader-gone' || one === 'standby-silent');
  if (!assumed?.isTwin || !waitsForKey || standard.objectives.rtoMs === undefined) return [];
  const reason = `The outage is ${Math.ceil(assumed.ms / 1000)} s longer if ${assumed.text}.`;
  const step = 'Put the configuration of your DCS beside your other files, and give their folder to --config.';
  const timers = question.warnings.find(({ about }) => about === slowFailover.name);
  const questions = [
    {
      text: `Is it true that ${assumed.text}? The outage can then be ${Math.ceil(assumed.ms / 1000)} s longer than here, which misses your limit.`,
      ...(timers && { fix: describeFix(timers, question) }),
      ifNot: { text: step },
    },
  ];
  return [{ reason, step, questions, affects: ['rto'], addsMs: assumed.ms, mayCause: [] }];
}

/** A member of a running cluster that has not told its synchronous_commit may let commits skip the standby. */
function listOfCommits({ input, standard }: Question): FileDoubt[] {
  const { unread = [] } = input.stack.project?.commits ?? {};
  if (unread.length === 0 || standard.objectives.rpoMs !== 0) return [];
  const reason = `The synchronous_commit of the server could not be read on ${formatList(unread)}.`;
  const step = 'Give --dsn a login that every member accepts, and that has no synchronous_commit of its own.';
  const questions = [{ text: `Do commits wait for a standby? ${reason}`, ifSo: { text: step } }];
  return [{ reason, step, questions, affects: ['rpo'], mayCause: [] }];
}

/** Says what settles a doubt, in the form that `run` takes: a line of the file of answers. */
function describeAnswer(
  { option, acceptable = [] }: Pick<Untested, 'option' | 'acceptable'>,
  { input }: Question,
): string {
  const add = `add to ${input.answersFile ?? 'audit-answers.yaml'}`;
  const quote = (options: readonly string[]): string =>
    options.map((one) => `\`${formatAnswer(one).replace(/ {2}#.*/, '')}\``).join(' and ');
  const [flag = '', value = ''] = option === DRILL_OPTION ? [] : (option?.split(' ') ?? []);
  if (isAnswerable(flag) && input.imported) return `To settle that, ${add} the line ${quote([`${flag} ${value}`])}.`;
  if (isAnswerable(flag)) return `To settle that, write the stack file again with \`patroni-chaos import ${option}\`.`;
  const accepting =
    flag === '--accept' ? [`${flag} ${value}`] : [...new Set(acceptable)].map((name) => `--accept ${name}=REASON`);
  const drill = '`patroni-chaos drill` can test it on your running cluster, which it breaks.';
  if (accepting.length === 0) return `Only ${drill}`;
  const lines = accepting.length === 1 ? 'the line' : 'the lines';
  return `If that changes nothing in this failure, ${add} ${lines} ${quote(accepting)}. Otherwise, ${drill}`;
}
