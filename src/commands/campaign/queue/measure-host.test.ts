import { expect, it } from 'vitest';
import { roundByHand } from '../testing/example.js';
import { measureHost } from './measure-host.js';

const engine = { kernel: '6.8.0', serverVersion: '29.1.0', storageDriver: 'overlay2', cores: 2, memoryBytes: 8e9 };

it('measures a host by the rounds that all hosts run, and keeps the outages that count', async () => {
  const rounds: number[] = [];
  const run = (round: number) => {
    rounds.push(round);
    return Promise.resolve(roundByHand(round, 22_000 + round, { leftOut: round === 2 ? 'too busy' : null }));
  };
  const facts = await measureHost(engine, run);
  expect(facts.speed?.forkMs).toBeGreaterThan(0);
  expect(facts.speed?.scramMs).toBeGreaterThan(0);
  expect(facts).toMatchObject({
    kernel: '6.8.0',
    engine: '29.1.0',
    storage: 'overlay2',
    baselineMs: [22_001, 22_003, 22_004],
    baselineDurationMs: 4 * 45_000,
  });
  expect(rounds).toEqual([1, 2, 3, 4]);
});

it('ends with the error of a host that can run none', async () => {
  const run = () => Promise.reject(new Error('no leader'));
  await expect(measureHost(engine, run)).rejects.toThrow('no leader');
});
