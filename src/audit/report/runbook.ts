import { formatDuration } from '../../core/units.js';
import { blocksToMarkdown } from '../../verdict/report/document/markdown.js';
import { coded, strong, type Block, type Row, type Section, type Span } from '../../verdict/report/document/model.js';
import type { AuditResult, Runbook, RunbookFix, RunbookStep, ObjectiveOutcome } from '../result.js';
import type { RehearsalOutcome } from '../runbook/rehearsal.js';
import { sentence } from '../../core/words.js';
import {
  codedRows,
  describeAudit,
  describeObservation,
  linkToRun,
  listObjectives,
  qualify,
  termsOf,
  describeMeasures,
  describeState,
  DRILL_TONES,
  formatDrillState,
  nameOfObjective,
  OBJECTIVE_STATES,
} from './words.js';
import { RUNBOOK_SCRIPT } from '../../run/rehearsal/script/site.js';

const STATUS = {
  rehearsed: { label: 'rehearsed', tone: 'pass' },
  failed: { label: 'NOT RECOMMENDED', tone: 'fail' },
  'not-tried': { label: 'not tried', tone: 'inconclusive' },
} as const;

const BEFORE_FIXES =
  'Before each fix, check that `patronictl list` shows a leader, streaming replicas and no pending restart. ' +
  'At a change, Patroni overwrites hand edits of the files that it manages.';
const AFTER_FIXES = 'Carry each change into `bootstrap.dcs`, and into any tool that writes your files.';

/** runbook.md, which needs no other page; null where there is nothing to change. */
export function renderRunbook(result: AuditResult): string | null {
  const section = runbookSection({ ...result, findings: [], warnings: [] });
  return section ? `${blocksToMarkdown({ ...section, blocks: [section.blocks, describeAudit(result)] }, 1)}\n` : null;
}

/** The page with the guarded steps and their rollback; null where there are none. */
export function renderScript({ runbook, rtoMs }: AuditResult): string | null {
  if (!runbook?.steps.length) return null;
  const numbered = (all: readonly RunbookStep[]): Block => ({
    isNumbered: true,
    list: all.map((step) => [
      { text: [coded(step.text), ' ', strong(noteOf(step, runbook), 'fail')] },
      { code: step.commands.flatMap((command) => command.split('\n')) },
    ]),
  });
  const blocks: Block = [
    strong(coded(describeRehearsal(runbook, rtoMs))),
    { text: ['First read what each fix needs and costs, in ', { text: 'runbook.md', href: 'runbook.md' }, '.'] },
    { title: 'Before you begin', blocks: { list: runbook.preconditions.map(coded) } },
    { title: 'Steps', blocks: numbered(runbook.steps) },
    { title: 'Rollback (not rehearsed)', blocks: numbered(runbook.back) },
  ];
  return `${blocksToMarkdown({ title: `Runbook script: ${STATUS[runbook.status].label}`, blocks }, 1)}\n`;
}

/** The fixes, and then what the twin has shown of them. One that has failed has nothing to follow. */
export function runbookSection(result: AuditResult): Section | undefined {
  const { runbook, rtoMs } = result;
  if (!runbook) return undefined;
  const { status, run, steps, fixes, remaining } = runbook;
  const section = { id: 'remedies', title: `Runbook: ${STATUS[status].label}` };
  const script = { text: RUNBOOK_SCRIPT, href: RUNBOOK_SCRIPT };
  const rehearsal: Block = [
    strong(coded(describeRehearsal(runbook, rtoMs)), STATUS[status].tone),
    run !== null && { only: ['html', 'markdown'], blocks: linkToRun('The rehearsal', run) },
  ];
  if (status === 'failed') return { ...section, blocks: [rehearsal, { text: ['Its steps are in ', script, '.'] }] };
  // A page has the options of its findings and warnings above.
  const shown = [...result.findings.map(({ cause }) => cause), ...result.warnings].map((one) => one?.rule);
  const isDue = ({ leftOut, misses = [] }: RunbookFix): boolean => leftOut === undefined || misses.length > 0;
  const blocks: Block = [
    steps.length > 0 && coded(BEFORE_FIXES),
    { isNumbered: true, list: describeFixes(fixes.filter(isDue), result) },
    steps.length > 0 && [
      coded(AFTER_FIXES),
      { text: ['Or follow ', script, ' instead, which adds checks and a rollback. A rehearsal runs that script.'] },
    ],
    rehearsal,
    comparisonOf(result),
    {
      title: 'Findings that remain',
      blocks: { list: remaining.map((one) => coded(qualify(describeObservation(one), one))) },
    },
    {
      title: 'Options',
      blocks: {
        list: describeFixes(
          fixes.filter((one) => !isDue(one) && !shown.includes(one.rule)),
          result,
        ),
      },
    },
    steps.length > 0 && { title: 'What a second audit will say', blocks: describeSecondAudit(runbook) },
  ];
  return { ...section, blocks };
}

export function describeRehearsal({ status, reason = '', cost }: RehearsalOutcome, rtoMs: number | null): string {
  if (status === 'failed')
    return `Do not follow the runbook: it failed on the twin, so no patch is written. ${sentence(reason)}`;
  if (!cost) return sentence(`Not tried: ${reason}`);
  const { longestMs, totalMs } = cost;
  const longest = longestMs < totalMs ? ` (at most ${formatDuration(longestMs)} at a time)` : '';
  const outage = totalMs === 0 ? 'no write outage' : `${formatDuration(totalMs)} of write outage${longest}`;
  const beyond = rtoMs !== null && longestMs > rtoMs ? ' That is beyond your RTO.' : '';
  return `On a twin under load, the change itself cost ${outage}.${beyond}`;
}

function describeSecondAudit({ warningsAfter }: Runbook): Block {
  if (warningsAfter?.length === 0) return 'It will have no warning.';
  return {
    list: (warningsAfter ?? []).map(({ rule, text, isNew }) =>
      coded(`\`${rule}\`${isNew ? ' (new)' : ''}: ${sentence(text)}`),
    ),
  };
}

/** Each fix with those that go with it: their preconditions and cost, and then what to type. */
function describeFixes(fixes: readonly RunbookFix[], { objectives, runbook }: AuditResult): Block[] {
  const leading = fixes.filter(({ goesWith }) => goesWith === undefined);
  // One upgrade is the fix of several known bugs.
  return [...Map.groupBy(leading, ({ changes }) => changes.join()).values()].flatMap(([fix]): Block[] => {
    if (!fix) return [];
    const { rule, title = rule, misses = [], fallsShortOf = [], plainSteps = [], leftOut, notInPatch } = fix;
    const missed = objectives.filter(({ name }) => misses.includes(name));
    const { met, open } = Object.groupBy(missed, ({ name }) => (fallsShortOf.includes(name) ? 'open' : 'met'));
    const all = [fix, ...fixes.filter(({ goesWith }) => goesWith === rule)];
    const notes = [
      met && `needed for ${listObjectives(met)}`,
      open && `helps, but is not enough for ${listObjectives(open)}`,
      leftOut !== undefined && `NOT in the script, and not tried: ${leftOut}`,
      notInPatch !== undefined && `not in audit.patch: ${notInPatch}`,
      leftOut === undefined && !fix.isConfirmed && runbook?.run && 'no drill has shown a need for it',
    ].filter(Boolean);
    const changes = all.flatMap((one) => one.changes).join('; ');
    const terms = termsOf({
      preconditions: all.flatMap(({ preconditions = [] }) => preconditions),
      cost: all.map(({ cost }) => cost).join(' '),
    });
    const steps = plainSteps.map(({ text, command }): Block =>
      command === undefined ? coded(sentence(text)) : { text: [coded(`${text}: `), { text: command, style: 'code' }] },
    );
    const item: Block = [
      { text: [strong(`${title}:`), ' ', coded(notes.length > 0 ? `${changes} (${notes.join('; ')})` : changes)] },
      { rows: [...codedRows(terms), ...steps.map((step, index): Row => [index === 0 ? 'Do' : 'Then', step])] },
    ];
    return [item];
  });
}

/** What the rehearsal has to say against a step; empty if nothing. */
function noteOf({ state, outageMs = 0 }: RunbookStep, { run }: Runbook): string {
  if (state === 'failed') return 'This step failed on the twin.';
  if (state === 'not-tried' && run !== null) return 'Not tried.';
  return outageMs > 0 ? `On the twin, writes were down for ${formatDuration(outageMs)}.` : '';
}

/** Each objective before and after a runbook that was rehearsed, and the drills that ran again for it. */
function comparisonOf({ objectives, runbook }: AuditResult): Block {
  const compared = objectives.flatMap(({ after, ...now }) => (after ? { name: nameOfObjective(now), now, after } : []));
  const cells = compared.map(({ name, now, after }) => [name, formatState(now), formatState(after)]);
  const rows = compared.map(({ name, now, after }): Row => [
    name,
    { text: ['now ', formatState({ ...now, reason: undefined }), '; after it ', formatState(after)] },
  ]);
  const drills = (runbook?.repeated ?? []).map((drill) => [
    linkToRun(drill.name, drill.run),
    { text: formatDrillState(drill.state), tone: DRILL_TONES[drill.state] ?? 'inconclusive' },
    drill.measures.length > 0 ? describeMeasures(drill.measures) : (drill.reason ?? ''),
  ]);
  return [
    {
      only: ['html', 'markdown'],
      blocks: { columns: [{ title: 'objective', whole: true }, 'now', 'after the runbook'], cells },
    },
    // A terminal cuts a wide table off.
    { only: ['terminal'], blocks: { rows } },
    {
      title: `The drills that ran again (${drills.length})`,
      foldedIn: ['html', 'markdown', 'terminal'],
      blocks: { columns: [{ title: 'drill', whole: true }, { title: '', whole: true }, 'measured'], cells: drills },
    },
  ];
}

function formatState(objective: NonNullable<ObjectiveOutcome['after']>): Span {
  const { label, tone } = OBJECTIVE_STATES[objective.state];
  const note = describeState(objective);
  return { text: [{ text: label, tone }, note && `${objective.except === undefined ? ':' : ''} ${note}`] };
}
