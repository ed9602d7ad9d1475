import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { STATES } from './coverage.js';
import { Series } from './draw.js';
import { prepareGround, type Ground } from './ground.js';
import { faultsIn } from './written.js';

let ground: Ground;
beforeAll(async () => {
  const all = await prepareGround({});
  ground = { ...all, setups: all.setups.filter((_setup, index) => index % 4 === 0) };
});

function drawn(from: Ground, seed: number, count: number) {
  const series = new Series(from, seed);
  return Array.from({ length: count }, () => series.next());
}

async function expectValid(from: Ground, seed: number, count: number) {
  for (const { scenario, faults } of drawn(from, seed, count)) {
    const loaded = await scenarioFrom(scenario as ScenarioInput, { checksVersions: true });
    expect(loaded.scenario.steps).toHaveLength(scenario.steps.length);
    expect(faults.length).toBeGreaterThan(0);
    expect(faults.length).toBeLessThanOrEqual(4);
  }
}

describe('a series', () => {
  it('has only valid scenarios of one to four faults', async () => {
    const property = fc.property(fc.nat(), (seed) => expectValid(ground, seed, 25));
    await fc.assert(property, { numRuns: 4, seed: 57 });
  });

  it.for([
    { topology: 'minimal' },
    { topology: 'consul', replication: 'sync' as const },
    { suite: 'bullseye' as const, replication: 'strict' as const },
    { faults: 'power-loss,clock-jump,disk-stall', replication: 'async' as const },
    { faults: 'wipe', replication: 'async' as const },
    { faults: 'clients-terminated', replication: 'async' as const },
  ])('is valid with %j', async (options) => {
    const { setups, variants } = await prepareGround(options);
    await expectValid({ setups: setups.slice(-1), variants }, 3, 15);
  });

  it('is the same for the same seed, and another for another', async () => {
    const property = fc.property(fc.nat(1_000_000), (seed) => {
      expect(drawn(ground, seed, 10)).toEqual(drawn(ground, seed, 10));
      expect(drawn(ground, seed + 1, 10)).not.toEqual(drawn(ground, seed, 10));
    });
    await fc.assert(property, { numRuns: 2, seed: 57 });
  });

  it('reaches every state, hardly repeats a combination, and gives each step its own seed', () => {
    const scenarios = drawn(ground, 1, 100);
    const cells = scenarios.flatMap(({ faults }) => faults);
    expect(new Set(cells.map(({ state }) => state))).toEqual(new Set(STATES));
    // The openings have few faults to choose from.
    const free = cells.filter(({ state }) => state !== 'whole').map((one) => `${one.fault}/${one.role}/${one.state}`);
    expect(new Set(free).size).toBeGreaterThan(0.97 * (free.length - 15));
    const seeds = scenarios.flatMap(({ scenario }) => scenario.steps.flatMap(faultsIn).map(({ seed }) => seed));
    expect(new Set(seeds).size).toBe(cells.length);
  });
});

describe('the ground', () => {
  const modesOf = ({ setups }: Ground) => [...new Set(setups.map(({ scenario }) => scenario.stack.replication))];
  const faultsOf = ({ variants }: Ground) => [...new Set(variants.map(({ fault }) => fault.name))];

  it('has the replication modes that the versions and the topology can do', async () => {
    expect(modesOf(await prepareGround({ suite: 'bookworm' }))).toEqual(['async', 'sync', 'strict', 'two-standbys']);
    expect(modesOf(await prepareGround({ replication: 'quorum' }))).toEqual(['quorum']);
  });

  it('refuses a mode that the versions cannot do', async () => {
    await expect(prepareGround({ suite: 'bookworm', replication: 'quorum' })).rejects.toThrow(/^expected .*quorum/);
  });

  it('has a fault that needs an add-on only on request, and then every stack has that', async () => {
    expect(faultsOf(ground)).not.toContain('power-loss');
    const asked = await prepareGround({ faults: 'kill, power-loss', replication: 'async' });
    expect(faultsOf(asked)).toEqual(['kill', 'power-loss']);
    expect(asked.setups.map(({ scenario }) => scenario.stack.disks)).toEqual([true, true, true]);
  });

  it('leaves out a fault with !, and names the nearest for a misspelt one', async () => {
    const others = faultsOf(await prepareGround({ faults: '!wipe', replication: 'async' }));
    expect(others).toEqual(faultsOf(ground).filter((name) => name !== 'wipe'));
    await expect(prepareGround({ faults: 'kil' })).rejects.toThrow(/got kil.*did you mean kill/);
  });

  it('is a stack file as it stands', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ground-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'mine.yaml'), 'settings: { ttl: 40, synchronousMode: true }');
    const { setups } = await prepareGround({ stack: join(folder, 'mine.yaml') });
    expect(setups).toMatchObject([
      {
        scenario: { stack: { changes: [] } },
        configuration: { patroni: { ttlMs: 40_000, retryTimeoutMs: 3000, synchronousMode: true } },
      },
    ]);
  });

  it('is no standby cluster', async () => {
    await expect(prepareGround({ topology: 'standby-cluster' })).rejects.toThrow('expected one cluster to explore');
  });
});
