import { formatDuration } from '../../core/units.js';
import { grouped } from '../../verdict/judge/events/grouped.js';
import { blocksToMarkdown } from '../../verdict/report/document/markdown.js';
import { coded, strong, type Block, type Section } from '../../verdict/report/document/model.js';
import type { AuditResult, Runbook, RunbookStep } from '../result.js';
import type { RehearsalOutcome } from '../runbook/rehearsal.js';
import { comparisonOf } from './comparison.js';
import { codedRows, describeAudit, describeObservation, linkToRun, sentence, termsOf } from './words.js';

const STATUS = {
  rehearsed: { label: 'rehearsed', tone: 'pass' },
  failed: { label: 'NOT RECOMMENDED', tone: 'fail' },
  'not-tried': { label: 'not tried', tone: 'inconclusive' },
} as const;

/** runbook.md, which needs no other page; null where there is nothing to change. */
export function renderRunbook(result: AuditResult): string | null {
  const section = runbookSection({ ...result, findings: [], warnings: [] });
  return section ? `${blocksToMarkdown({ ...section, blocks: [describeAudit(result), section.blocks] }, 1)}\n` : null;
}

/** The runbook below the findings and warnings of a page. A terminal shows nothing to follow of one that has failed. */
export function runbookSection(result: AuditResult): Section | undefined {
  const { runbook, rtoMs } = result;
  if (!runbook) return undefined;
  const { status, run, steps, back, preconditions, remaining } = runbook;
  const numbered = (all: readonly RunbookStep[]): Block => ({
    isNumbered: true,
    list: all.map((step) => [
      { text: [coded(step.text), ' ', strong(noteOf(step, runbook), 'fail')] },
      { code: step.commands.flatMap((command) => command.split('\n')) },
    ]),
  });
  const ordered: Block = [
    { title: 'Before you begin', blocks: { list: preconditions.map(coded) } },
    {
      title: 'Steps',
      foldedIn: ['html'],
      blocks: [numbered(steps), back.length > 0 && { only: ['terminal'], blocks: 'The rollback is in runbook.md.' }],
    },
    {
      title: 'Rollback (not rehearsed)',
      foldedIn: ['html', 'terminal'],
      blocks: numbered(back),
    },
  ];
  const changes: Block = [
    {
      title: 'What the drills still showed after it',
      blocks: { list: remaining.map((one) => coded(describeObservation(one))) },
    },
    { title: 'What it changes', blocks: { list: fixItems(runbook, result) } },
    steps.length > 0 && { title: 'What a second audit will say', blocks: describeSecondAudit(runbook) },
    status === 'failed' ? { title: 'The steps that failed', foldedIn: ['html'], blocks: ordered } : ordered,
  ];
  const rehearsal = run === null ? '' : linkToRun('The rehearsal', run);
  const blocks: Block = [
    strong(coded(describeRehearsal(runbook, rtoMs)), STATUS[status].tone),
    { only: ['html'], blocks: { text: [rehearsal && [rehearsal, ' · '], { text: 'runbook.md', href: 'runbook.md' }] } },
    { only: ['markdown'], blocks: rehearsal },
    comparisonOf(result),
    status === 'failed' ? { only: ['html', 'markdown'], blocks: changes } : changes,
  ];
  return { id: 'remedies', title: `Runbook: ${STATUS[status].label}`, blocks };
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

/** Each fix with its preconditions and cost, unless a finding or a warning shows them above. */
function fixItems({ fixes, run }: Runbook, { findings, warnings }: AuditResult): Block[] {
  const shown = [...findings.map(({ cause }) => cause), ...warnings].map((one) => one?.rule);
  // One upgrade is the fix of several known bugs.
  return [...grouped(fixes, ({ changes }) => changes.join()).values()].flatMap(([fix]): Block[] => {
    if (!fix) return [];
    const isAbove = shown.includes(fix.rule);
    const notes = [
      fix.leftOut === undefined ? [] : `NOT in the steps, and not tried: ${fix.leftOut}`,
      fix.notInPatch === undefined ? [] : `only in the steps, not in audit.patch: ${fix.notInPatch}`,
      fix.isConfirmed || fix.isCalledFor || run === null ? [] : 'no drill has shown a need for it',
      isAbove ? 'needs and cost above' : [],
    ].flat();
    const item = [
      coded(`${fix.changes.join('; ')}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`),
      !isAbove && { rows: codedRows([['Why', sentence(fix.why)], ...termsOf(fix)]) },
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
