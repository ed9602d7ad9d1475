import { relative, sep } from 'node:path';
import { formatStamp } from '../../core/harness-version.js';
import { footnote, soft, strong, verdictMark } from '../../verdict/report/document/model.js';
import type { Block, Document, Section } from '../../verdict/report/document/model.js';
import { VERDICT_LABELS } from '../../verdict/report/format.js';
import { tabulateDeltas } from '../campaign/report/delta-rows.js';
import type { WorstOutage } from './compare.js';
import { drawAnswer, drawMisses, formatOutage, type ShownChange } from './report.js';
import type { ChangeResult } from './result.js';

/** The page of a change, and its Markdown. Its links lead from the folder `from`. */
export function describeChange(shown: ShownChange, from: string): Document {
  const { change, report } = shown;
  const { verdict, against, config, startedAt, command } = change;
  const { headline, measurements, rows } = drawAnswer(shown);
  const link = (path: string): string => relative(from, path).split(sep).join('/');
  const label = VERDICT_LABELS[verdict];
  const scenarios = change.scenarios.length === 1 ? change.scenarios : [];
  return {
    title: `${label} change against ${against}`,
    verdict: { label, tone: verdict },
    subject: [strong(`Change of ${config.join(', ')} against ${against}`), scenarios.map((name) => [' ', soft(name)])],
    headline,
    notes: [{ measurements }, { rows }],
    blocks: [
      tabulateRuns(change, link),
      tabulateDeltas([{ ...change, name: '' }]),
      drawMisses(shown).map((part): Section => ({
        title: [verdictMark(part.verdict), ' ', part.subject],
        blocks: [part.headline, { measurements: part.measurements }, { rows: part.rows }],
      })),
      soft([startedAt.replace('T', ' ').replace(/(\.\d+)?Z$/, ' UTC'), ...formatStamp(change)].join(' · ')),
      { code: [command], language: 'sh' },
      { only: ['markdown'], blocks: { text: 'The report', href: link(report) } },
    ],
  };
}

function tabulateRuns({ failures, against }: ChangeResult, link: (path: string) => string): Section {
  const drawSide = (outage: WorstOutage | undefined, directory: string | undefined): Block =>
    directory === undefined
      ? 'not run'
      : { text: outage ? formatOutage(outage) : 'no figure', href: `${link(directory)}/report.html` };
  const cells = failures.map(({ verdict, scenario, before, now, run, runOfBase }) => [
    verdictMark(verdict),
    scenario,
    drawSide(before, runOfBase),
    drawSide(now, run),
  ]);
  const table = { columns: ['', 'failure', `on ${against}`, 'with the change'], cells, isCompact: true };
  const note = 'Each figure is how long writes are down at worst, and links to the report of its run.';
  return { id: 'runs', title: 'The runs of both sides', blocks: cells.length > 0 && [table, footnote(note)] };
}
