import { expect, it } from 'vitest';
import type { Packages } from '../../core/packages.js';
import { loadScenarios } from './find.js';
import { requireHazard } from './fixed-hazard.js';

const all = await loadScenarios();
const attempt = (name: string, packages?: Packages) => () =>
  requireHazard(all.find(({ scenario }) => scenario.name === name).scenario, packages);
const on = (patroni: string): Packages => ({ suite: 'trixie', versions: { patroni } });

it.each(['4.0.8', '4.1.1', '4.1.6', '5.0.0'])(
  'skips the demonstration of a bug on %s, which has the fix',
  (release) => {
    expect(attempt('sync-priority-ignored', on(release))).toThrow(`a bug that Patroni ${release} no longer has`);
    expect(attempt('sync-leader-kill', on(release))).not.toThrow();
  },
);

it.each([undefined, on('3.3.5'), on('4.0.7'), on('4.1.0'), { suite: 'forky', patroniSource: '../patroni' }])(
  'runs it on %j',
  (packages) => expect(attempt('sync-priority-ignored', packages)).not.toThrow(),
);
