import { referencesOf } from '../../../cluster/components/known-bugs/bug.js';
import { KNOWN_BUGS } from '../../../cluster/components/known-bugs/table.js';
import { isSuite } from '../../../core/packages.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { outcomeOf } from '../../../verdict/explain/bug-outcome.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { markdownTable } from '../readme-sections.js';

export type Bug = NonNullable<Scenario['bug']>;

/** The options of `run` and `campaign` that choose a release of Debian or of Patroni. */
export function selectRelease(release: string): string[] {
  return isSuite(release) ? ['--suite', release] : ['--versions', `patroni=${release}`];
}

/** What all runs of a scenario on one release showed, as results.json keeps it. */
export interface Measured {
  /** Runs that failed in a check that the bug turns red. */
  reproduced: number;
  /** Those of them in which the machine could not keep up. By itself such a run would say nothing. */
  onBusyMachine: number;
  /** Runs that passed. */
  passed: number;
  /** All others: failed for another reason, inconclusive, or an error. */
  unclear: number;
  patroni: string;
  /** The commit of this project that reproduced it last or, if none has, that measured last; and its day. */
  commit: string;
  date: string;
}

/** Scenario → release → its runs. */
export type Results = Readonly<Record<string, Readonly<Record<string, Measured>>>>;

/** What a round of a campaign says about the bug. `run` is the round's first run, and `verdict` is the campaign's. */
export function classifyRound(
  verdict: RunResult['verdict'],
  run: Pick<RunResult, 'verdict' | 'checks'>,
  bug: Bug,
): ReturnType<typeof outcomeOf> {
  const outcome = outcomeOf(run, bug);
  // The campaign passes such a round only if its repeats did not show the failure again.
  return outcome === 'onBusyMachine' && verdict === 'pass' ? 'unclear' : outcome;
}

/** Adds runs to earlier ones of the same version. */
export function addRuns(before: Measured | undefined, now: Measured): Measured {
  if (before?.patroni !== now.patroni) return now;
  const { commit, date } = now.reproduced > 0 || before.reproduced === 0 ? now : before;
  const sum = (key: 'reproduced' | 'onBusyMachine' | 'passed' | 'unclear') => before[key] + now[key];
  const [reproduced, onBusyMachine] = [sum('reproduced'), sum('onBusyMachine')];
  return {
    reproduced,
    onBusyMachine,
    passed: sum('passed'),
    unclear: sum('unclear'),
    patroni: now.patroni,
    commit,
    date,
  };
}

interface Entry {
  name: string;
  title: string;
  bug: Bug;
}

/** A row for each bug: number, what it is, both releases with their rates, and the scenario. */
export function recordTable(entries: readonly Entry[], results: Results): string {
  const rows = entries.map(({ name, title, bug }) => {
    const [present, absent] = [bug.presentIn, bug.absentIn].map((suite) => results[name]?.[suite]);
    return [
      (bug.numbers.length > 0 ? bug.numbers.map(issueLink) : listOtherLinks(name, bug)).join(', '),
      `[${title}](${name}.yaml)`,
      describeCell(bug.presentIn, present),
      describeCell(bug.absentIn, absent),
      `\`${name}\``,
    ];
  });
  return markdownTable(['upstream', 'the bug', 'with the bug', 'without the bug', 'scenario'], rows);
}

/** Patroni's repository redirects from an issue to a pull request of that number. */
function issueLink(number: number): string {
  return `[#${number}](https://github.com/patroni/patroni/issues/${number})`;
}

/** The commits that fixed a bug, or else the release of Patroni that did. */
function listOtherLinks(id: string, { absentIn }: Bug): string[] {
  if (!isSuite(absentIn))
    return [`[Patroni ${absentIn}](https://github.com/patroni/patroni/releases/tag/v${absentIn})`];
  return KNOWN_BUGS.filter((bug) => bug.id === id)
    .flatMap(referencesOf)
    .map(({ name, url }) => `[${name}](${url})`);
}

function describeCell(release: string, measured: Measured | undefined): string {
  return `${isSuite(release) ? `${release}: ` : ''}${rateText(measured)}`;
}

/** "**5 of 5**, 2 on a busy machine, Patroni 3.0.2" */
function rateText(measured: Measured | undefined): string {
  if (!measured) return 'not counted';
  const { reproduced, onBusyMachine: busy, passed, unclear, patroni } = measured;
  const notes = [
    ...(busy === 0 ? [] : [`${busy} on a busy machine`]),
    ...(unclear === 0 ? [] : [`${unclear} more without a clear result`]),
  ];
  return [`**${reproduced} of ${reproduced + passed}**`, ...notes, `Patroni ${patroni}`].join(', ');
}

/** Runs on the release with a bug that are enough to count it as shown. */
const ENOUGH_RUNS = 5;

/** Whether runs show a bug for certain: all of ENOUGH_RUNS or more with it, and none of one or more without it. */
export function isShown(present: Measured | undefined, absent: Measured | undefined): boolean {
  if (!present || !absent) return false;
  const isInEachRun = present.reproduced >= ENOUGH_RUNS && present.passed === 0;
  return isInEachRun && absent.reproduced === 0 && absent.passed > 0;
}

/** "8 of 13 bugs are shown. …", with the rule of `isShown`. */
export function headline(entries: readonly Entry[], results: Results): string {
  const shown = entries.filter(({ name, bug }) =>
    isShown(results[name]?.[bug.presentIn], results[name]?.[bug.absentIn]),
  );
  return (
    `${shown.length} of ${entries.length} bugs are shown. A bug counts as shown if its scenario failed in every ` +
    'run on the release with the bug, and in no run on the release without it. Only runs with a clear result count, ' +
    `and the release with the bug needs at least ${ENOUGH_RUNS} of them.`
  );
}
