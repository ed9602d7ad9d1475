import { describe, expect, it } from 'vitest';
import { findScenario } from '../../../scenario/file/find.js';
import { loadScenarioFile } from '../../../scenario/file/load.js';
import { REPLICATION_MODES } from '../../../cluster/topology/replication-modes.js';
import { chosenCells, MODE_SCENARIOS, modesTable, withoutPass, type ModeRun } from './table.js';

function run(replication: string, lost: number, totalMs: number, verdict: ModeRun['verdict'] = 'pass'): ModeRun {
  const writeOutages = { count: 1, longestMs: totalMs, totalMs, downAtEnd: false };
  const timings = { writeOutages, longestWriteMs: totalMs / 10 };
  return {
    scenario: 'leader-kill',
    title: 'The leader dies',
    verdict,
    replication,
    timings,
    writes: { lost } as ModeRun['writes'],
  };
}

describe('the table of replication modes', () => {
  it('has the range of losses, the median outage and the longest wait of the runs that passed', () => {
    const runs = [
      run('async', 0, 20_000),
      run('async', 7, 24_000),
      run('async', 3, 22_000),
      run('async', 900, 90_000, 'fail'),
      run('sync', 0, 21_000),
      run('strict', 2, 21_000, 'fail'),
    ];
    const [, , row] = modesTable(runs).split('\n');
    expect(row).toBe(
      '| [The leader dies](../../scenarios/leader/leader-kill.yaml) | 0 – 7 lost, down 22.0 s, waits 2.40 s | 0 lost, down 21.0 s, waits ' +
        '2.10 s | 2 lost, down 21.0 s, waits 2.10 s (fail) | – | – |',
    );
  });

  it('is measured in parts: named modes and faults, and what has not passed yet', () => {
    const cells = chosenCells(['strict', 'async', 'leader-kill']);
    expect(cells).toEqual([
      { mode: 'async', scenario: 'leader-kill' },
      { mode: 'strict', scenario: 'leader-kill' },
    ]);
    expect(withoutPass(cells, [run('async', 0, 1), run('strict', 0, 1, 'inconclusive')])).toEqual(cells.slice(1));
    expect(chosenCells([])).toHaveLength(REPLICATION_MODES.length * MODE_SCENARIOS.length);
    expect(() => chosenCells(['stirct'])).toThrow('stirct');
  });

  it.each(MODE_SCENARIOS)('%s can be run in every mode', async (name) => {
    const file = await findScenario(name);
    for (const replication of REPLICATION_MODES) await loadScenarioFile(file, { replication });
  });
});
