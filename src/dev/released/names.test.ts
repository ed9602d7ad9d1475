import { describe, expect, it } from 'vitest';
import { program } from '../../cli/program.js';
import { ExitCode } from '../../core/errors.js';
import * as library from '../../index.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { loadTopology } from '../../cluster/topology/topology.js';
import * as forVitest from '../../vitest.js';
import { RELEASES, storedJson } from './releases.js';

type Names = Record<'scenarios' | 'profiles' | 'topologies', string[]> & { commands: Record<string, string[]> };

/** `--out <dir>` → `--out <>`: the name of the value is free, but not whether there is one, or several. */
const shapeOf = (flags: string) => flags.replace(/([<[]).*?((?:\.\.\.)?[>\]])$/, '$1$2');
const cli = program(() => undefined);

describe.each(RELEASES)('what %s released', (release) => {
  const { commands, scenarios, profiles, topologies } = storedJson(release, 'names.json') as Names;

  it.each(Object.entries(commands))('the command %s has its flags', (name, released) => {
    const flags = cli.commands.find((command) => command.name() === name)?.options.map((one) => shapeOf(one.flags));
    expect(flags).toBeDefined();
    // A flag without a value may get an optional one.
    expect(released.map(shapeOf).filter((flag) => !flags?.includes(flag) && !flags?.includes(`${flag} []`))).toEqual(
      [],
    );
  });

  it('scenarios, profiles and topologies are found by their names', async () => {
    const found = await Promise.allSettled([
      ...scenarios.map((name) => findScenario(name)),
      ...profiles.map((name) => loadProfile(name)),
      ...topologies.map((name) => loadTopology(name)),
    ]);
    expect(found.filter(({ status }) => status === 'rejected')).toEqual([]);
  });
});

it('keeps the exit codes', () => {
  expect(ExitCode).toMatchObject({
    pass: 0,
    violated: 1,
    inconclusive: 2,
    environment: 3,
    usage: 64,
    interrupted: 130,
  });
});

it('keeps the exports', () => {
  const errors = ['ChaosError', 'EnvironmentError', 'InterruptedError', 'UsageError'];
  expect(Object.keys(library)).toEqual(
    expect.arrayContaining(['runScenario', 'defineScenario', 'startCluster', ...errors]),
  );
  expect(Object.keys(forVitest)).toEqual(expect.arrayContaining(['scenarioTest', 'clusterFixture']));
});
