import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Lab } from '../../src/lab/lab.js';
import { said, startCli } from './support/cli.js';
import {
  drill,
  labDown,
  labUp,
  onHost,
  patronictl,
  powerOptions,
  sshOptions,
  startDrill,
  troubleOf,
} from './support/lab.js';
import { withReducedLoad } from './support/reduced-load.js';
import { sleep } from '../../src/core/wait.js';

let lab: Lab;
beforeAll(async () => {
  // With this unit nothing but our undo starts Patroni again.
  lab = await labUp({ name: 'safety', unit: 'patroni@' });
});
afterAll(() => labDown('safety'));

const whole = (timeout = 90_000) => expect.poll(() => troubleOf(lab), { timeout, interval: 2000 }).toEqual([]);

describe('a drill is refused', () => {
  it('without the name of the cluster, and a dry run changes nothing', async () => {
    const wrong = await startDrill(lab, ['run', 'leader-stop'], 'production');
    expect([wrong.exitCode, wrong.stderr]).toEqual([64, expect.stringContaining('--allow-faults staging')]);
    const dry = await startCli(['run', 'leader-stop', '--dry-run', ...sshOptions(lab)]);
    expect([dry.exitCode, dry.stdout]).toEqual([0, expect.stringContaining('systemctl stop patroni@')]);
    expect(await troubleOf(lab)).toEqual([]);
  });

  it('if a member is not named, or a host key is not known', async () => {
    const some = await startDrill({ ...lab, hosts: lab.hosts.slice(1) }, ['run', 'leader-stop']);
    expect([some.exitCode, some.stderr]).toEqual([64, expect.stringContaining('got none for db1')]);
    const sshConfig = `${lab.sshConfig}.unknown`;
    writeFileSync(
      sshConfig,
      `UserKnownHostsFile /dev/null\nStrictHostKeyChecking ask\n${readFileSync(lab.sshConfig, 'utf8')}`,
    );
    const unknown = await startDrill({ ...lab, sshConfig }, ['run', 'leader-stop']);
    expect([unknown.exitCode, unknown.stderr]).toEqual([3, expect.stringContaining('Host key verification failed')]);
  });

  it('on a paused cluster', async () => {
    await patronictl(lab, 'pause');
    const { exitCode, stderr } = await startDrill(lab, ['run', 'leader-stop']);
    await patronictl(lab, 'resume --wait');
    expect([exitCode, stderr]).toEqual([3, expect.stringContaining('staging is paused')]);
  });

  it('on a DCS that another cluster uses, unless that is named too', async () => {
    await onHost(lab, 'db1', 'etcdctl put /service/orders/config {}');
    const { exitCode, stdout, stderr } = await startDrill(lab, ['run', 'etcd-quorum-loss']);
    await onHost(lab, 'db1', 'etcdctl del /service/orders/config');
    expect([exitCode, stdout + stderr]).toEqual([2, expect.stringContaining('--allow-faults staging,orders')]);
  });
});

describe('after kill -9 of the harness, the lab heals with no further command', () => {
  it.each([
    ['leader-stop', 'no patroni'],
    ['leader-network-loss', 'patroni_chaos'],
    ['patroni-kill', 'no patroni'],
    ['patroni-freeze', 'patroni'],
    ['postmaster-kill', ''],
    ['etcd-quorum-loss', 'inactive'],
    ['switchover', ''],
    ['leader-restart', ''],
    ['leader-kill', 'patroni_chaos'],
    ['leader-kill with power commands', 'no login'],
  ])('%s', async (title, sign) => {
    await whole();
    const [name = '', powered] = title.split(' ');
    const state = join(lab.sshConfig, '..', 'dead-harness', title);
    const run = startDrill(
      lab,
      ['run', withReducedLoad(name), ...(powered ? powerOptions(lab) : [])],
      lab.cluster,
      state,
    );
    await said(run, /phase +faults/);
    // A reboot is proven only when it is over. The leader gives up its key in the midst of it.
    await said(run, name === 'leader-restart' ? /leader key/ : / effective/);
    // Frozen first, so that it does not heal while we look at the fault.
    run.kill('SIGSTOP');
    const during = (await troubleOf(lab)).join();
    run.kill('SIGKILL');
    expect((await run).signal).toBe('SIGKILL');
    expect(during).toContain(sign);
    if (name === 'leader-stop') {
      const second = await startDrill(lab, ['run', 'switchover']);
      expect([second.exitCode, second.stderr]).toEqual([3, expect.stringContaining('another drill has')]);
    }
    await whole(120_000);
    // Only the tables of the load are left.
    const heal = await startCli(['heal'], { PATRONI_CHAOS_STATE: state, DOCKER_HOST: 'unix:///no/engine.sock' });
    expect([heal.exitCode, heal.stdout]).toEqual([0, expect.stringContaining('the tables of the load are gone')]);
  });
});

it('does not count a host as healed that it cannot reach, and says last what is left there', async () => {
  await whole();
  const run = startDrill(lab, ['run', withReducedLoad('patroni-freeze')]);
  let lines = '';
  run.stderr.on('data', (text: Buffer) => (lines += text.toString()));
  await said(run, / effective/);
  const host = /\((db\d)\) effective/.exec(lines)?.[1] ?? '';
  // The host lifts this by itself, since we could not.
  const lift = 'systemd-run --on-active=75 --timer-property=AccuracySec=1s nft delete table inet away';
  const block =
    'add table inet away; add chain inet away input { type filter hook input priority 0; }; add rule inet away input tcp dport 22 drop';
  await onHost(
    lab,
    host,
    `sudo -n ${lift}; sudo -n systemd-run --on-active=1 --timer-property=AccuracySec=100ms nft '${block}'`,
  );
  run.kill('SIGSTOP');
  await sleep(2000);
  run.kill('SIGCONT');
  run.kill('SIGINT');
  const { exitCode, stderr } = await run;
  expect(exitCode).not.toBe(0);
  expect(stderr).not.toContain(`(${host}) healed`);
  expect(stderr.split('\n').slice(-4).join('\n')).toMatch(
    new RegExp(`${host}: .*/run/patroni-chaos/release[^]*patroni-chaos heal`),
  );
  await whole(150_000);
});

it("a cut behind a jump host spares SSH and the user's firewall rules", async () => {
  await whole();
  const rule =
    'add table inet own; add chain inet own input { type filter hook input priority 0; }; add rule inet own input tcp dport 9 drop';
  const ruleset = () => Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, 'sudo -n nft list ruleset')));
  await Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, `sudo -n nft '${rule}'`)));
  const before = await ruleset();
  const sshConfig = `${lab.sshConfig}.jump`;
  const behind = lab.hosts
    .slice(1)
    .map(({ name, address }) => `Host ${name}\n  HostName ${address}\n  Port 22\n  ProxyJump db1\n`);
  writeFileSync(sshConfig, `${behind.join('')}Host *\n${readFileSync(lab.sshConfig, 'utf8')}`);
  const { verdict, cause } = await drill({ ...lab, sshConfig }, 'leader-network-loss');
  expect([verdict, cause]).toEqual(['pass', null]);
  expect(await ruleset()).toEqual(before);
});
