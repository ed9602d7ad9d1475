import { expect, it } from 'vitest';
import { findScenario } from '../../scenario/file/find.js';
import { loadScenarioFile } from '../../scenario/file/load.js';
import { listFaults } from '../../scenario/file/steps.js';
import { planAims } from './plan-aims.js';

const AFTER = { moment: 'after-leader-cycle', leadMs: 0 };
const BEFORE = { moment: 'before-leader-cycle', leadMs: 0 };

async function listAims(name: string, { synchronousMode = false, isFirstTimed = false } = {}) {
  const { steps } = (await loadScenarioFile(await findScenario(name))).scenario;
  const aims = planAims(steps, { failsafeMode: false, primaryStartTimeoutMs: 300_000, synchronousMode }, isFirstTimed);
  return listFaults(steps).map((fault) => aims.get(fault));
}

it('kills a Patroni whose restart races its key when that key is at its oldest', async () => {
  const { steps } = (await loadScenarioFile(await findScenario('patroni-kill'))).scenario;
  const settings = { failsafeMode: false, primaryStartTimeoutMs: 300_000, synchronousMode: false };
  expect([...planAims(steps, { ...settings, isKeyRaced: true }, false).values()]).toEqual([BEFORE]);
});

it.each<[string, (object | undefined)[]]>([
  ['leader-kill', [AFTER]],
  ['leader-network-loss', [AFTER]],
  ['patroni-kill', [AFTER]],
  ['patroni-kill-stays-down', [BEFORE]],
  ['reference-patroni-kill-slow-restart', [AFTER]],
  ['patroni-freeze', [AFTER]],
  ['postmaster-kill', [AFTER]],
  ['etcd-quorum-loss', [BEFORE]],
  ['switchover', [undefined]],
  ['leader-stop', [undefined]],
  ['replica-kill', [undefined]],
  ['leader-and-etcd-leader-kill', [AFTER, undefined]],
  [
    'leader-diverged',
    [
      { ...AFTER, leadMs: 1000 },
      { ...AFTER, isDue: true },
    ],
  ],
  ['standbys-back-before-leader', [undefined, AFTER]],
])('%s aims at %j', async (name, aims) => {
  expect(await listAims(name)).toEqual(aims);
});

it("follows a silent standby's own loop, and the leader's for one whose connection closes", async () => {
  expect(await listAims('sync-standby-freeze', { synchronousMode: true })).toEqual([
    { ...AFTER, moment: 'after-own-cycle' },
  ]);
  expect(await listAims('sync-standby-loss', { synchronousMode: true })).toEqual([AFTER]);
});

it('leaves the first step to a campaign, and aims the later ones', async () => {
  expect(await listAims('leader-kill', { isFirstTimed: true })).toEqual([undefined]);
  expect(await listAims('standbys-back-before-leader', { isFirstTimed: true })).toEqual([undefined, AFTER]);
});
