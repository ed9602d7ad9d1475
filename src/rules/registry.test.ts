import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../core/paths.js';
import { FAULTS, traitsOf, type AnyFault, type FaultParameters } from '../scenario/faults/registry.js';
import { PROBLEMS } from './registry.js';
import { hazardFor, HAZARDS } from '../verdict/hazards/hazards.js';

it.each([
  ['problems', PROBLEMS],
  ['hazards', HAZARDS],
])('no two %s have one name', (_what, all) => {
  const names = all.map(({ name }) => name);
  expect(names).toEqual([...new Set(names)]);
});

it('the manual has an anchor for every rule, since results link to it and users accept warnings by its name', () => {
  const manual = readFileSync(join(packageRoot(), 'docs/reference/rules.md'), 'utf8');
  const names = PROBLEMS.flatMap(({ name, warn }) => (warn && !name.startsWith('known-bug-') ? name : []));
  expect(names.filter((name) => !manual.includes(`<a id="${name}"></a>\`${name}\``))).toEqual([]);
});

describe('a hazard', () => {
  const FENCED = { fences: true, fencesKilledPatroni: false, keepsWrites: false };

  it.each([
    ['split-brain', 'patroni-freeze', {}, true],
    ['split-brain', 'patroni-freeze', FENCED, false],
    ['split-brain', 'patroni-kill-stays-down', FENCED, true],
    ['split-brain', 'leader-pause', FENCED, true],
    ['split-brain', 'leader-pause', { keepsWrites: true }, false],
    ['split-brain', 'disk-stall', FENCED, false],
    ['outage', 'disk-stall', FENCED, true],
    ['outage', 'patroni-freeze', {}, false],
    ['stuck', 'rewind-off', { rejoins: false }, true],
    ['stuck', 'rewind-off', {}, false],
  ] as const)('for %s is %s with %o: %s', (harm, name, promises, explains) => {
    expect(hazardFor(harm, name, promises)).toBe(explains ? name : undefined);
  });

  it('that a fault names has a record', () => {
    const named = FAULTS.flatMap(({ name, variants = [] }: AnyFault) =>
      variants.flatMap((one) => traitsOf({ fault: name, ...one.with } as FaultParameters).hazard ?? []),
    );
    expect(named).toContain('patroni-freeze');
    expect(HAZARDS.map(({ name }) => name)).toEqual(expect.arrayContaining(named));
  });
});
