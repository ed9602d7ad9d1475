import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import type { RunnerTask } from 'vitest';

/** What tells a test from all others of its project. */
export interface TestName {
  /** Relative to the project. */
  file: string;
  /** With the names of its suites. */
  title: string;
  /** How many earlier tests of the file have the same title. */
  namesakes?: number;
}

const MOST_LETTERS = 60;

export function nameTest(task: RunnerTask): TestName {
  const title = formatTitle(task);
  const namesakes = listTests(task.file)
    .filter((other) => formatTitle(other) === title)
    .indexOf(task);
  return { file: task.file.name, title, namesakes };
}

/**
 * The name of a test's scenario, and so of its folder: `charge-no-invoice-is-charged-twice-3fa2c1`. The hash keeps
 * titles apart that differ only in what a name cannot hold.
 */
export function nameScenario({ file, title, namesakes = 0 }: TestName, prefix?: string): string {
  const hash = createHash('sha256').update(`${file}\n${title}\n${namesakes}`).digest('hex').slice(0, 6);
  const text = `${prefix ?? basename(file).replace(/\..*/, '')} ${title}`.toLowerCase().slice(0, MOST_LETTERS);
  return [...(text.match(/[a-z0-9]+/g) ?? []), hash].join('-');
}

function formatTitle({ name, suite }: RunnerTask): string {
  return suite ? `${formatTitle(suite)} > ${name}` : name;
}

function listTests(task: RunnerTask): RunnerTask[] {
  return task.type === 'suite' ? task.tasks.flatMap(listTests) : [task];
}
