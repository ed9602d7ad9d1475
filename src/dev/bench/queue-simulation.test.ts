import { expect, it } from 'vitest';
import { idealPerHour, limitsOf, simulateCampaign } from './queue-simulation.js';

const FAST = { statementsPerSecond: 1_000_000, collectMs: 0.001 };

it.each([1, 10, 100])('loses only the end of the campaign while nothing is a limit, with %i workers', (workers) => {
  const share = simulateCampaign(workers, FAST).roundsPerHour / idealPerHour(workers);
  expect(share).toBeGreaterThan(0.9);
  expect(share).toBeLessThan(1.05);
});

it('collects no more results than the coordinator can', () => {
  const slow = { ...FAST, collectMs: 6000 };
  const { roundsPerHour, collectorBusy } = simulateCampaign(100, slow);
  expect(roundsPerHour).toBeLessThanOrEqual(600);
  expect(roundsPerHour).toBeGreaterThan(570);
  expect(collectorBusy).toBeGreaterThan(0.95);
  expect(limitsOf(slow).collector).toBeCloseTo(55 / 6);
});

it('hands out no more rounds than the database can, which idle workers ask as well', () => {
  const slow = { ...FAST, statementsPerSecond: 1 };
  const { roundsPerHour, queueBusy } = simulateCampaign(100, slow);
  expect(roundsPerHour).toBeLessThanOrEqual(1200);
  expect(roundsPerHour).toBeGreaterThan(1000);
  expect(queueBusy).toBeGreaterThan(0.95);
  expect(limitsOf(slow).queue).toBeCloseTo(55 / 3);
});
