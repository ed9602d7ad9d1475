import { posix } from 'node:path';
import { distinctBy } from '../../../core/distinct-by.js';
import type { Verdict } from '../../checks/result.js';
import { verdictMark, type Section } from '../document/model.js';
import { VERDICT_LABELS } from '../format.js';
import type { FoundRun } from './run-index.js';

/** The result of `run --against`. In an index it stands for the runs of both of its sides. */
export interface FoundChange {
  /** Its directory, relative to the index. */
  path: string;
  hasReport: boolean;
  change: {
    verdict: Verdict;
    headline: string;
    startedAt: string;
    against: string;
    config: string[];
    scenarios: string[];
  };
}

/** Of several changes of one configuration with the same scenarios, the newest counts. */
export function listCountedChanges(all: readonly FoundChange[]): FoundChange[] {
  const newestFirst = all.toSorted((a, b) => Date.parse(b.change.startedAt) - Date.parse(a.change.startedAt));
  return distinctBy(newestFirst, ({ change }) => JSON.stringify([change.config, change.scenarios]));
}

export function isSideOf({ path, result: { sideOf } }: FoundRun, changes: readonly FoundChange[]): boolean {
  return sideOf !== undefined && changes.some((one) => one.path === posix.join(path, sideOf.change));
}

export function describeChanges(changes: readonly FoundChange[]): string {
  return changes
    .map(({ change }) => `${VERDICT_LABELS[change.verdict]} against ${change.against}: ${change.headline}`)
    .join(' ');
}

export function tabulateChanges(changes: readonly FoundChange[]): Section {
  const cells = changes.map(({ path, hasReport, change: { verdict, config, against, headline } }) => [
    verdictMark(verdict),
    { text: `${config.join(', ')} against ${against}`, href: hasReport ? posix.join(path, 'report.html') : undefined },
    headline,
  ]);
  return { id: 'changes', title: 'Changes', blocks: { columns: ['', 'change', 'result'], cells } };
}
