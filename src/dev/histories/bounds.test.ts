import { expect, it } from 'vitest';
import { scenarioSchema } from '../../scenario/file/schema.js';
import { judge } from '../../verdict/judge/judge.js';
import { readStoredRun } from './stored-run.js';

const RUNS = [
  'leader-kill',
  'leader-network-loss',
  'switchover',
  'package-update-restarts-patroni',
  'rewind-interrupted',
];

// A bound that grows would let a slower failover pass `writeOutage: predicted`, so each change has to be read.
it('the stored text has the outages of real failovers beside their bounds', async () => {
  const rows = RUNS.map((name) => {
    const { scenario, events } = readStoredRun(name);
    const { writeOutageMs, writeOutagePredicted: range } = judge(scenarioSchema.parse(scenario), events).timings;
    return (
      name.padEnd(32) +
      [writeOutageMs, range?.minMs, range?.maxMs].map((ms) => (ms?.toFixed(0) ?? '-').padStart(7)).join('')
    );
  });
  await expect(['# measured, least and most, in ms', ...rows, ''].join('\n')).toMatchFileSnapshot('bounds.txt');
});
