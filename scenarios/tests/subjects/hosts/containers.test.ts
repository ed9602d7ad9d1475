import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import type { Lab } from '../../../../src/targets/lab/lab.js';
import { REPORTS, said, startCli } from '../../support/cli.js';
import { drill, labDown, labUp, onHost, sshOptions, startDrill } from '../../support/lab.js';
import { withReducedLoad } from '../../support/reduced-load.js';

let lab: Lab;
beforeAll(async () => {
  lab = await labUp({ name: 'containers', shape: 'containers' });
});
afterAll(() => labDown('containers'));

const LEFT = `sudo -n sh -c 'ls -d /run/patroni-chaos /run/patroni-chaos.stopping* 2>/dev/null; nft list tables | grep chaos
ps -eo stat,comm | grep ^T; pgrep -af "[d]ocker logs --follow "[-]; docker ps -a | grep -v -e " Up " -e ^CONTAINER; /opt/lab/is-ready; true'`;

/** What keeps the lab from being whole and free of faults. */
async function trouble(): Promise<string[]> {
  return (await Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, LEFT)))).filter(Boolean);
}

const whole = () => expect.poll(trouble, { timeout: 90_000, interval: 2000 }).toEqual([]);

it.each([
  ['leader-stop', 'stopped gracefully by docker stop patroni'],
  ['leader-network-loss', 'packets stopped'],
  ['patroni-kill', 'the container patroni has the restart policy unless-stopped; PostgreSQL has ended with it'],
  ['etcd-quorum-loss', 'the container etcd stays down'],
])('%s passes on Patroni in containers, and leaves nothing', async (name, proof) => {
  const { verdict, cause, faults } = await drill(lab, name);
  expect([verdict, cause]).toEqual(['pass', null]);
  expect(JSON.stringify(faults)).toContain(proof);
  await whole();
});

it('a host ends a cut by itself after kill -9 of the harness', async () => {
  const state = join(lab.folder, 'dead-harness');
  const run = startDrill(lab, ['run', withReducedLoad('leader-network-loss')], lab.cluster, state);
  await said(run, / effective/);
  run.kill('SIGKILL');
  expect((await run).signal).toBe('SIGKILL');
  expect((await trouble()).join()).toContain('table inet patroni_chaos');
  await whole();
  const heal = await startCli(['heal'], { PATRONI_CHAOS_STATE: state, DOCKER_HOST: 'unix:///no/engine.sock' });
  expect([heal.exitCode, heal.stdout]).toEqual([0, expect.stringContaining('the tables of the load are gone')]);
});

it('an audit reads the files in the containers, and has no command that would edit those of a host', async () => {
  const out = join(REPORTS, 'audit', 'containers');
  const { stdout, stderr } = await startCli(['audit', ...sshOptions(lab), '--static', '--out', out, '--json']);
  expect(stdout, stderr).toContain('db1/patroni:/etc/patroni/config.yml');
  expect((JSON.parse(stdout) as AuditResult).runbook?.steps.flatMap(({ commands }) => commands)).toEqual([]);
  expect(readFileSync(join(out, 'audit', 'latest', 'runbook.md'), 'utf8')).toContain('creates the containers');
});
