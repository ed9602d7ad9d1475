import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { shellQuoted } from '../../../src/core/shell.js';
import { sshRemote } from '../../../src/infra/remote/ssh/remote.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import type { Lab } from '../../../src/targets/lab/lab.js';
import { said, startCli } from '../support/cli.js';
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
} from '../support/lab.js';
import { withReducedLoad } from '../support/reduced-load.js';
import { sleep } from '../../../src/core/wait.js';

let lab: Lab;
beforeAll(async () => {
  // With this unit nothing but our undo starts Patroni again.
  lab = await labUp({ name: 'safety', unit: 'patroni@' });
});
afterAll(() => labDown('safety'));

const whole = (timeout = 90_000) => expect.poll(() => troubleOf(lab), { timeout, interval: 2000 }).toEqual([]);

/** The host of a run's first fault, once that is in force. */
async function hostHitBy(run: ReturnType<typeof startDrill>): Promise<string> {
  let lines = '';
  run.stderr.on('data', (text: Buffer) => (lines += text.toString()));
  await said(run, / effective/);
  expect(lines).toContain(' effective');
  return /\((db\d)\S*\) effective/.exec(lines)?.[1] ?? '';
}

it('runs each command once, although sshd allows fewer sessions at a time', async () => {
  const remote = sshRemote({ id: 'db1', config: lab.sshConfig });
  const command = ['sh', '-c', 'echo ran >>/tmp/sessions; sleep 1'];
  await Promise.all(Array.from({ length: 14 }, () => remote.exec(command)));
  expect(await onHost(lab, 'db1', 'wc -l </tmp/sessions')).toBe('14');
});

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
    ['etcd-quorum-loss', 'unit down'],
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
      ['run', withReducedLoad(name), '--verbose', ...(powered ? powerOptions(lab) : [])],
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
      expect([second.exitCode, second.stderr]).toEqual([3, expect.stringContaining('another run has')]);
    }
    await whole(120_000);
    // Only the tables of the load are left.
    const heal = await startCli(['heal'], { PATRONI_CHAOS_STATE: state, DOCKER_HOST: 'unix:///no/engine.sock' });
    expect([heal.exitCode, heal.stdout]).toEqual([0, expect.stringContaining('the tables of the load are gone')]);
  });
});

describe('a fault that can hit more than its target', () => {
  const asRoot = (script: string, hosts = lab.hosts.map(({ name }) => name)) =>
    Promise.all(hosts.map((name) => onHost(lab, name, `sudo -n sh -ec ${shellQuoted(script)}`)));
  const afterwards = (script: string): void =>
    onTestFinished(async () => {
      await asRoot(script);
    });
  /** Until the end of the test. */
  const addUnitFile = async (path: string, lines: string): Promise<void> => {
    const file = `/etc/systemd/system/${path}`;
    afterwards(`rm -f ${file}; systemctl daemon-reload`);
    await asRoot(`mkdir -p ${dirname(file)}; echo ${shellQuoted(lines)} > ${file}; systemctl daemon-reload`);
  };
  const scenarioOf = (name: string, step: object): string => {
    const file = join(lab.folder, `${name}.yaml`);
    writeFileSync(
      file,
      JSON.stringify({ name, title: name, steps: [step], expect: { leader: 'any', writeOutage: 'any' } }),
    );
    return withReducedLoad(file);
  };

  it('needs consent for the units that stop with it, and its guard starts them again', async () => {
    await whole();
    await addUnitFile('patroni@.service.d/needs.conf', '[Unit]\nRequires=etcd.service\nAfter=etcd.service');
    await addUnitFile('app.service', '[Unit]\nBindsTo=patroni@17-staging.service\n[Service]\nExecStart=sleep 9999');
    await asRoot('systemctl start app');
    const args = ['run', scenarioOf('etcd-stop', { fault: 'stop', target: 'dcs-follower', hold: '60s' })];
    const refused = await startDrill(lab, args);
    expect([refused.exitCode, refused.stdout + refused.stderr]).toEqual([
      2,
      expect.stringContaining('staging,app.service'),
    ]);
    const run = startDrill(lab, args, 'staging,app.service');
    const host = await hostHitBy(run);
    run.kill('SIGKILL');
    await run;
    const stateOfApp = async () => (await asRoot('systemctl is-active app || true', [host])).join();
    expect(await stateOfApp()).toBe('inactive');
    await expect.poll(stateOfApp, { timeout: 90_000, interval: 2000 }).toBe('active');
    const heal = await startCli(['heal']);
    expect(heal.stdout).toContain(`healed ${host}-etcd: etcd, Patroni answer again`);
    await asRoot('systemctl stop app');
  });

  it('is planned as a reboot where Patroni can open a watchdog, and is healed after the reset', async () => {
    await whole();
    // A plain file resets nothing, so the test does that itself.
    afterwards('rm -f /run/dog /dev/watchdog; systemctl enable -q haproxy');
    await asRoot('install -o postgres /dev/null /run/dog; ln -s /run/dog /dev/watchdog; systemctl disable -q haproxy');
    const refused = await startDrill(lab, ['run', 'patroni-freeze']);
    expect([refused.exitCode, refused.stdout + refused.stderr]).toEqual([
      2,
      expect.stringMatching(/watchdog\s+may\s+reset/),
    ]);
    await asRoot('systemctl enable -q haproxy');
    const run = startDrill(lab, ['run', withReducedLoad('patroni-freeze'), '--json']);
    const host = await hostHitBy(run);
    await execa('sh', ['-c', lab.power.off.replace('{host}', host)]);
    // Longer than the heal of a freeze takes elsewhere.
    await said(run, / healing/);
    await sleep(45_000);
    await execa('sh', ['-c', lab.power.on.replace('{host}', host)]);
    const { stdout, stderr } = await run;
    const { verdict, details } = JSON.parse(stdout) as RunResult;
    expect(stderr).toContain('the host was reset, and has booted; Patroni answers again');
    expect([verdict, details]).toEqual(['pass', expect.stringContaining(`The watchdog reset ${host}`)]);
  });

  it('is in force when its stop takes longer than 90 s', async () => {
    await whole();
    await addUnitFile('haproxy.service.d/slow.conf', '[Service]\nExecStop=sleep 110\nTimeoutStopSec=120');
    const { stderr } = await startDrill(lab, [
      'run',
      scenarioOf('slow-stop', { fault: 'stop', target: 'haproxy', hold: '1s' }),
    ]);
    expect(stderr).toMatch(/effective.*stopped gracefully .* after 11\d\.\d s[^]*healed.*HAProxy answers again/);
  });

  it('is not healed by a unit that runs while its Patroni does not answer', async () => {
    await whole();
    await addUnitFile('patroni@.service.d/mute.conf', '[Service]\nExecStart=\nExecStart=sleep 9999');
    const step = { fault: 'process', target: 'any-replica', process: 'patroni', signal: 'terminate', hold: '60s' };
    const run = startDrill(lab, ['run', scenarioOf('terminated', step)]);
    const host = await hostHitBy(run);
    run.kill('SIGINT');
    expect((await run).stderr).not.toContain(`(${host}) healed`);
    const failed = await startCli(['heal']);
    expect([failed.exitCode, failed.stdout]).toEqual([
      3,
      expect.stringMatching(/could not heal db\d: .*no answer from Patroni/),
    ]);
    const mend = 'rm /etc/systemd/system/patroni@.service.d/mute.conf; systemctl daemon-reload';
    await asRoot(`${mend}; systemctl restart patroni@17-staging`, [host]);
    const healed = await startCli(['heal']);
    expect([healed.exitCode, healed.stdout]).toEqual([
      0,
      expect.stringContaining(`healed ${host}: Patroni answers again`),
    ]);
  });
});

it('does not count a host as healed that it cannot reach, and says last what is left there', async () => {
  await whole();
  const run = startDrill(lab, ['run', withReducedLoad('patroni-freeze')]);
  const host = await hostHitBy(run);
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
