import type { Reporter } from 'vitest/node';

interface ScenarioRow {
  verdict: string;
  /** The outage and the lost writes, in a few words. */
  writes: string;
  isPlanted: boolean;
}

declare module 'vitest' {
  interface TaskMeta {
    scenario?: ScenarioRow;
    /** The table of the promises, as text. */
    promises?: string;
  }
}

/** One line for each scenario. `isOk` is the outcome of its test, which for a planted bug is not that of its run. */
function formatScenarioTable(rows: readonly (ScenarioRow & { name: string; isOk: boolean })[]): string {
  const width = Math.max(...rows.map(({ name }) => name.length));
  const lines = rows
    .toSorted((a, b) => Number(a.isPlanted) - Number(b.isPlanted))
    .map(({ name, isOk, verdict, writes }) =>
      [isOk ? '✓' : '✗', name.padEnd(width), verdict.toUpperCase().padEnd(4), writes].join('  '),
    );
  const planted = rows.some(({ isPlanted }) => isPlanted)
    ? ['', 'A planted scenario has to fail: its cluster is broken on purpose.']
    : [];
  return [...lines, ...planted, ''].join('\n');
}

/** Ends the output with the table of the promises, or else with the scenarios that ran. */
export const scenarioTable: Reporter = {
  onTestRunEnd(modules) {
    const tests = modules.flatMap(({ children }) => [...children.allTests()]);
    const [promises] = tests.flatMap((test) => test.meta().promises ?? []);
    const rows = tests.flatMap((test) => {
      const { scenario } = test.meta();
      return scenario ? [{ ...scenario, name: test.name, isOk: test.result().state === 'passed' }] : [];
    });
    if (promises !== undefined) process.stdout.write(`${promises}\n`);
    else if (rows.length > 0) process.stdout.write(formatScenarioTable(rows));
  },
};

/** Vitest's own summary only counts the skipped tests. */
export const skipReasons: Reporter = {
  onTestRunEnd(modules) {
    for (const test of modules.flatMap(({ children }) => [...children.allTests('skipped')])) {
      const result = test.result();
      if (result.state === 'skipped' && result.note) process.stdout.write(`skipped: ${test.name}: ${result.note}\n`);
    }
  },
};
