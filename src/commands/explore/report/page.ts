import { formatStamp } from '../../../core/harness-version.js';
import { formatTally } from '../../bisect/sequential.js';
import {
  numbers,
  soft,
  type Block,
  type Document,
  type Row,
  type Section,
} from '../../../verdict/report/document/model.js';
import { plural } from '../../../core/units.js';
import { formatVersions, VERDICT_LABELS } from '../../../verdict/report/format.js';
import type { ExploreResult, Failure } from '../result.js';

export function minutes(ms: number): string {
  return `${Math.max(1, Math.round(ms / 60_000))} min`;
}

export function headlineOf({ failures, search, verdict, isComplete }: ExploreResult): string {
  if (search === null) return `the run fails the check ${failures[0]?.check ?? ''}`;
  const runs = `${plural(search.scenarios, 'scenario')} in ${minutes(search.spentMs)}${isComplete ? '' : ' so far'}`;
  if (failures.length > 0) return `${plural(failures.length, 'failure')} among ${runs}`;
  const unclear = search.scenarios - search.conclusive;
  const told = unclear === 0 ? runs : `${search.conclusive} of ${runs}; ${unclear} inconclusive`;
  return verdict === 'pass'
    ? `no promise was broken by ${told}`
    : `${search.conclusive} of ${runs} gave a conclusive result`;
}

export function describeSubject(result: ExploreResult): string {
  const { versions, seed, search, repeats } = result;
  const repeated = repeats > 0 && `${plural(repeats, 'run')} repeated on a busy machine`;
  return [versions && formatVersions(versions), search && `seed ${seed}`, repeated, ...formatStamp(result)]
    .filter(Boolean)
    .join(' · ');
}

export function describeCoverage({ coverage }: NonNullable<ExploreResult['search']>): string {
  const sum = (key: 'seen' | 'possible'): number => coverage.reduce((total, one) => total + one[key], 0);
  return `${sum('seen')} of ${sum('possible')} combinations of fault, role and state`;
}

/** "3 runs (strict, sync)" */
function describeRuns({ runs }: Failure): string {
  const modes = [...new Set(runs.map(({ replication }) => replication).filter(Boolean))];
  return `${plural(runs.length, 'run')}${modes.length > 0 ? ` (${modes.join(', ')})` : ''}`;
}

const ENDS = {
  minimal: 'nothing smaller fails',
  undecided: 'the runs of a smaller scenario were inconclusive',
  'out-of-time': 'the time ran out: a longer --shrink-for may find a smaller scenario',
  'not-reproduced': 'it did not fail again, so it is not shrunk',
};

/** report.html and report.md. */
export function explorePage(result: ExploreResult): Document {
  const { verdict, hazards, knownBugs = [], unclear, search, error } = result;
  const ofHazards = {
    columns: ['hazard', ...numbers('runs'), 'what it is', 'first seen in'],
    cells: hazards.map(({ name, runs, text, example }) => [name, String(runs), text, example]),
  };
  const ofBugs = {
    columns: ['bug', 'remedy', ...numbers('runs that prove it')],
    cells: knownBugs.map(({ text, remedy, runs }) => [text, remedy, String(runs)]),
  };
  const ofUnclear = unclear.map((one) => [one.verdict, one.runs.join(', '), one.cause]);
  const ofStates = search?.coverage.map(({ state, seen, possible }): Row => [state, `${seen} of ${possible}`]) ?? [];
  return {
    verdict: { label: VERDICT_LABELS[verdict], tone: verdict },
    subject: soft(describeSubject(result)),
    headline: headlineOf(result),
    notes: error !== undefined && { text: `It ended early: ${error}`, style: 'alarm' },
    blocks: [
      failureSections(result),
      { title: 'Known hazards', blocks: ofHazards },
      { title: 'Known bugs of these releases', blocks: ofBugs },
      { title: 'Inconclusive runs', blocks: { columns: ['verdict', 'runs', 'why'], cells: ofUnclear } },
      search !== null && { title: 'Coverage', blocks: [`${describeCoverage(search)}.`, { rows: ofStates }] },
    ],
    style: 'section pre,details{margin:8px 0}',
  };
}

/** A terminal has no links: it shows the `path` of what to read next. */
export function failureSections({ failures }: ExploreResult, path = (name: string): string => name): Section[] {
  return failures.map((failure, index) => {
    const { check, cause, suspects = [], runs, shrunk } = failure;
    const first = runs.find(({ isKept }) => isKept) ?? runs[0];
    const reportOf = (run: typeof first): string | undefined =>
      run?.isKept ? `runs/${run.name}/report.html` : undefined;
    const next = shrunk?.page ?? reportOf(first);
    const cells = runs.map((run) => [{ text: run.name, href: reportOf(run) }, run.replication, run.title]);
    const rows: Row[] = [
      ...suspects.map((text): Row => ['possibly', text]),
      ['steps', shrunk?.steps ?? first?.title],
      ['rate', shrunk && `${formatTally(shrunk)}; ${ENDS[shrunk.end]}`],
    ];
    const links = shrunk && [
      { text: 'Scenario', href: shrunk.scenario },
      ' · ',
      { text: 'page for a bug report', href: shrunk.page },
    ];
    const blocks: Block = [
      cause,
      { rows },
      shrunk && { code: [shrunk.command] },
      { only: ['terminal'], blocks: next !== undefined && { code: [path(next)] } },
      { only: ['html', 'markdown'], blocks: { text: links ?? '' } },
      {
        title: 'The runs',
        foldedIn: ['html', 'markdown', 'terminal'],
        blocks: { columns: ['run', 'replication', 'faults'], cells },
      },
    ];
    return { title: `${index + 1}. ${check}, in ${describeRuns(failure)}`, blocks };
  });
}
