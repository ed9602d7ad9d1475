import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { AuditResult } from '../../../../../src/audit/result.js';
import { readHistory } from '../../../../../src/history/read.js';
import { connectEngine } from '../../../../../src/infra/docker/engine.js';
import { execute } from '../../../../../src/infra/docker/exec.js';
import { PROJECT, PROJECT_LABEL, RUN_LABEL } from '../../../../../src/infra/docker/labels.js';
import type { Lab } from '../../../../../src/targets/lab/lab.js';
import type { RunResult } from '../../../../../src/verdict/explain/run-result.js';
import { REPORTS } from '../../../support/cli.js';
import { labDown, labUp, leaderOf, onHost, patronictl, startDrill, troubleOf } from '../../../support/lab.js';

let lab: Lab;
beforeAll(async () => {
  // This unit leaves a killed Patroni down.
  lab = await labUp({ name: 'outage', unit: 'patroni@' });
  if ((await leaderOf(lab)) !== 'db1') await patronictl(lab, 'switchover --candidate db1 --force');
  await vi.waitUntil(async () => (await troubleOf(lab)).length === 0, { timeout: 90_000, interval: 2000 });
});
afterAll(() => labDown('outage'));

it('names each fault on a host that something else has ended, and no other', async () => {
  const cut = { fault: 'partition', target: 'any-replica' };
  const freeze = { fault: 'process', target: 'any-replica', process: 'patroni', signal: 'stop' };
  const stop = { fault: 'stop', target: 'dcs-follower' };
  const cases: [step: object, command?: string, lapse?: string][] = [
    [cut],
    [cut, 'nft flush ruleset', 'its packet rules were removed'],
    [freeze],
    [freeze, 'pkill -CONT -x patroni', 'something else had continued patroni'],
    [stop],
    [stop, 'systemctl start --no-block etcd', 'something else had started etcd'],
    [freeze, "sh -c 'for undo in /run/patroni-chaos/undo/*; do sh $undo; rm $undo; done'", 'its guard had undone it'],
    [{ fault: 'kill', target: 'any-replica' }],
  ];
  const steps = cases.flatMap(([step, command]) => [{ ...step, hold: command ? '4s' : '1s' }, { heal: 'all' }]);
  const file = join(REPORTS, 'host-fault-ends.yaml');
  mkdirSync(REPORTS, { recursive: true });
  const load = { writesPerSecond: 20, readsPerSecond: 10 };
  const expected = { leader: 'stays', writeOutage: 'any' };
  writeFileSync(
    file,
    JSON.stringify({ name: 'host-fault-ends', title: 'Faults end early', load, steps, expect: expected }),
  );
  const run = startDrill(lab, ['run', file, '--json']);
  const commands: Promise<string>[] = [];
  let lines = '';
  run.stderr.on('data', (text: Buffer) => {
    lines += text.toString();
    const host = [...lines.matchAll(/\((db\d)\S*\) effective/g)][commands.length]?.[1];
    if (host === undefined) return;
    commands.push(onHost(lab, host, `sudo -n ${cases[commands.length]?.[1] ?? 'true'}`));
  });
  const { stdout, stderr, exitCode } = await run;
  await Promise.all(commands);
  expect(exitCode, stderr).toBe(2);
  const history = await readHistory(join(REPORTS, lab.name, 'host-fault-ends', 'latest', 'history.ndjson'));
  const ends = history.filter((one) => one.kind === 'fault').filter((one) => one.stage === 'healing' && !one.beside);
  expect(
    ends.map(({ lapse, unchecked }) => lapse ?? unchecked),
    stderr,
  ).toEqual(cases.map(([, , lapse]) => lapse));
  expect([exitCode, (JSON.parse(stdout) as RunResult).cause]).toEqual([
    2,
    expect.stringContaining('rules were removed'),
  ]);
});

it('names an unnamed proxy, and measures a list of hosts as libpq does while commits hang at the first', async () => {
  const { docker } = await connectEngine();
  const { Image, Config } = await docker.getContainer(lab.hosts[0]?.container ?? '').inspect();
  const servers = lab.hosts.map(({ name, address }) => `server ${name} ${address}:5432 check port 8008 inter 3s`);
  const config = ['listen writes', 'bind :5000', 'option httpchk OPTIONS /primary', ...servers, ''].join('\n');
  const proxy = await docker.createContainer({
    Image,
    Entrypoint: ['sh', '-c', 'printf %s "$0" > /tmp/proxy.cfg; exec haproxy -db -f /tmp/proxy.cfg', config],
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: Config.Labels[RUN_LABEL] ?? '' },
    HostConfig: { NetworkMode: lab.project },
  });
  onTestFinished(() => proxy.remove({ force: true }));
  await proxy.start();
  const address = (await proxy.inspect()).NetworkSettings.Networks[lab.project]?.IPAddress ?? 'none';
  for (const { name } of lab.hosts) await onHost(lab, name, 'sudo -n systemctl stop haproxy');
  await patronictl(lab, 'edit-config --force -s synchronous_mode=true');
  await expect
    .poll(() => patronictl(lab, 'list -f tsv'), { timeout: 60_000, interval: 1000 })
    .toContain('Sync Standby');

  // A real client, which gives a commit up after 3 s and connects again.
  const password = /:postgres:(.*)$/m.exec(readFileSync(lab.passwordFile, 'utf8'))?.[1] ?? '';
  const list = `host=${lab.hosts.map((host) => host.address).join(',')} user=postgres target_session_attrs=read-write`;
  const write = `PGPASSWORD="$0" timeout -s KILL 3 psql -Xqc "SELECT pg_logical_emit_message(true, '', '')" '${list}'`;
  const loop = `while sleep 1; do ${write} >/dev/null 2>&1 && date +%s%3N; done > /tmp/acknowledged 2>/dev/null &`;
  await execute(docker, proxy.id, ['sh', '-c', loop, password]);

  const drill = ['drill', '--drills', 'patroni-kill', '--rto', '20s', '--json'];
  const { stdout, stderr } = await startDrill(lab, drill);
  const times = (await execute(docker, proxy.id, ['cat', '/tmp/acknowledged'])).trim().split('\n').map(Number);
  const downMs = Math.max(...times.slice(1).map((ms, index) => ms - (times[index] ?? ms)));
  const { drills, objectives } = JSON.parse(stdout) as AuditResult;
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain(`A proxy at ${address} asks the members`);
  const run = JSON.parse(
    readFileSync(join(REPORTS, lab.name, 'drill', 'latest', drills[0]?.run ?? '', 'run.json'), 'utf8'),
  ) as RunResult;
  expect(downMs).toBeGreaterThan(10_000);
  expect(Math.abs((run.timings.writeOutageMs ?? 0) - downMs)).toBeLessThan(6000);
  expect(objectives.find(({ name }) => name === 'rto')?.state).toBe('missed');
});
