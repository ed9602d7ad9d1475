import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Campaign } from '../../../../../src/commands/campaign/campaign.js';
import type { Lab } from '../../../../../src/targets/lab/lab.js';
import { drill, labDown, labUp, powerOptions, startDrill, troubleOf } from '../../../support/lab.js';
import { withReducedLoad } from '../../../support/reduced-load.js';

let lab: Lab;
beforeAll(async () => {
  lab = await labUp({ name: 'drills' });
});
afterAll(() => labDown('drills'));

const whole = () => expect.poll(() => troubleOf(lab), { timeout: 60_000, interval: 2000 }).toEqual([]);

it.each([
  ['leader-stop', 'systemctl stop patroni.service'],
  ['leader-network-loss', 'packets stopped'],
  ['patroni-kill', 'Restart=on-failure'],
  ['etcd-quorum-loss', 'etcd.service stays down'],
  ['postmaster-kill', 'gone'],
  ['switchover', 'switched over'],
  ['leader-restart', 'rebooted'],
  ['leader-kill', 'the host kept its power'],
  ['leader-kill with power commands', 'switched off'],
])('%s passes on sound hosts', async (title, proof) => {
  await whole();
  const [name = '', powered] = title.split(' ');
  const { verdict, cause, faults, conditions } = await drill(lab, name, ...(powered ? powerOptions(lab) : []));
  expect([verdict, cause]).toEqual(['pass', null]);
  expect(JSON.stringify(faults)).toContain(proof);
  expect(conditions.some((one) => one.name === 'no-power-command')).toBe(title === 'leader-kill');
  await whole();
});

it('fails a frozen Patroni without a watchdog, although the scenario expects that in containers', async () => {
  const { verdict, checks } = await drill(lab, 'patroni-freeze');
  expect([verdict, checks.find(({ name }) => name === 'stale-writes')?.verdict]).toEqual(['fail', 'fail']);
  await whole();
});

it('repeats a drill in a campaign', async () => {
  const { exitCode, stdout, stderr } = await startDrill(lab, [
    'campaign',
    withReducedLoad('leader-stop'),
    '--runs',
    '2',
    '--json',
  ]);
  expect(exitCode, stderr).toBe(0);
  expect((JSON.parse(stdout) as Campaign).cells[0]?.rounds.map(({ verdict }) => verdict)).toEqual(['pass', 'pass']);
});
