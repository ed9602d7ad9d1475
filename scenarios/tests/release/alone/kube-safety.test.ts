import { readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import { REPORTS, said, startCli } from '../../support/cli.js';
import {
  BILLING,
  kubectl,
  kubeDrill,
  kubeLabUp,
  membersOf,
  ORDERS,
  startKubeDrill,
  startOn,
  statesOf,
  WHOLE,
  type TestLab,
} from '../../support/kube.js';
import { labDown } from '../../support/lab.js';

let lab: TestLab;
beforeAll(async () => {
  lab = await kubeLabUp('guarded');
}, 1_500_000);
afterAll(() => labDown('guarded'));

const PATIENTLY = { timeout: 180_000, interval: 2000 };
const whole = (cluster: string) => expect.poll(() => statesOf(lab, cluster), PATIENTLY).toEqual(WHOLE);
const specs = (cluster: string) => kubectl(lab, cluster, 'get pods -o jsonpath={..uid}{..spec}');
const audit = async (cluster: string) => {
  const args = ['audit', '--static', '--kube', cluster, '--json', '--out', join(REPORTS, lab.name)];
  const { stdout } = await startCli(args, lab.environment);
  return (JSON.parse(stdout) as AuditResult).warnings.map(({ rule }) => rule);
};
const OF_PODS = /pod|budget|emptydir|liveness|grace/;

/** The TCP ports on which a process listens, as lines of /proc/net/tcp. */
function listenersOf(pid: number | undefined): string[] {
  const open = readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${fd}`);
    } catch {
      return [];
    }
  });
  return readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .filter((line) => line.includes(' 0A ') && open.includes(`socket:[${line.trim().split(/ +/)[9]}]`));
}

function scenarioFile(name: string, steps: object[]): string {
  const file = join(lab.kubeconfig, '..', `${name}.yaml`);
  writeFileSync(file, JSON.stringify({ name, steps, expect: { leader: 'stays', writeOutage: 'any' } }));
  return file;
}

describe('nothing is changed', () => {
  it('without consent, by a dry run, an audit or an import', async () => {
    const before = await specs(ORDERS);
    const wrong = await startOn(lab, ORDERS, ['run', 'leader-stop', '--allow-faults', 'billing']);
    expect([wrong.exitCode, wrong.stderr]).toEqual([64, expect.stringContaining('--allow-faults orders')]);
    const dry = await startOn(lab, ORDERS, ['run', 'leader-stop', 'leader-network-loss', '--dry-run']);
    expect(dry.exitCode, dry.stderr).toBe(0);
    expect(dry.stdout).toContain('DELETE /api/v1/namespaces/staging/pods/orders-2');
    expect(dry.stdout).toContain('nft delete table');
    expect((await audit(ORDERS)).filter((rule) => OF_PODS.test(rule))).toEqual(['no-disruption-budget']);
    const imported = await startCli(['import', '--kube', ORDERS], lab.environment);
    expect(imported.stdout).toContain('gracePeriodMs: 300000');
    expect(await specs(ORDERS)).toBe(before);
  });

  it('by an audit with drills, which run on the twin while no port leads to the pods', async () => {
    const before = await membersOf(lab, BILLING);
    const args = ['audit', '--kube', BILLING, '--drills', 'switchover', '--json', '--out', join(REPORTS, lab.name)];
    // The twin has etcd in the place of Kubernetes. No run passes until that is accepted.
    const run = startCli([...args, '--accept', 'kubernetes=etcd will do'], lab.environment);
    await said(run, /^Running \d+ drill/m);
    expect(listenersOf(run.pid)).toEqual([]);
    const { stdout, stderr } = await run;
    expect((JSON.parse(stdout) as AuditResult).drills[0]?.state, stderr).toBe('passed');
    expect(await membersOf(lab, BILLING)).toEqual(before);
  });

  it('in another context, which has become the current one before an audit is resumed', async () => {
    await audit(ORDERS);
    const before = await kubectl(lab, ORDERS, 'config current-context');
    await kubectl(lab, ORDERS, 'config set-context elsewhere --cluster none');
    await kubectl(lab, ORDERS, 'config use-context elsewhere');
    onTestFinished(async () => {
      await kubectl(lab, ORDERS, 'config use-context', before);
    });
    const run = startCli(['audit', '--resume', join(REPORTS, lab.name, 'audit', 'latest'), '--json'], lab.environment);
    await said(run, /^Running \d+ drills/m);
    run.kill('SIGINT');
    const { stdout, stderr } = await run;
    expect(stdout, stderr).toContain('no-disruption-budget');
  });

  it('where Pod Security forbids the fault', async () => {
    const { exitCode, stdout, stderr } = await startKubeDrill(lab, BILLING, 'leader-network-loss');
    expect([exitCode, stdout + stderr]).toEqual([2, expect.stringContaining('PodSecurity')]);
    expect(await statesOf(lab, BILLING)).toEqual(WHOLE);
  });

  it('where a disruption budget refuses the eviction, or a deleted pod would have to stay down', async () => {
    await kubectl(lab, ORDERS, 'create poddisruptionbudget leader --selector spilo-role=master --min-available 1');
    const before = await specs(ORDERS);
    const dry = await startOn(lab, ORDERS, ['run', 'leader-restart', '--dry-run']);
    const refused = await kubeDrill(lab, ORDERS, 'leader-restart');
    await kubectl(lab, ORDERS, 'delete poddisruptionbudget leader');
    expect([dry.exitCode, dry.stdout]).toEqual([2, expect.stringMatching(/is skipped.*disruption budget/)]);
    expect(refused).toMatchObject({
      verdict: 'skipped',
      faults: [],
      cause: expect.stringContaining('budget') as string,
    });
    const file = scenarioFile('held', [{ fault: 'stop', target: 'any-replica', hold: '60s' }]);
    expect((await kubeDrill(lab, ORDERS, file)).cause).toContain('returns at once');
    expect(await specs(ORDERS)).toBe(before);
  });

  it('where a new pod would bring a pending update', async () => {
    const change = (spec: object) => kubectl(lab, ORDERS, 'patch statefulset orders --patch', JSON.stringify({ spec }));
    const before = await specs(ORDERS);
    await change({
      updateStrategy: { type: 'OnDelete', rollingUpdate: null },
      template: { metadata: { annotations: { pending: 'yes' } } },
    });
    onTestFinished(async () => {
      await change({ template: { metadata: { annotations: null } } });
    });
    const dry = await startOn(lab, ORDERS, ['run', 'leader-stop', 'leader-restart', 'leader-kill', '--dry-run']);
    expect([dry.exitCode, dry.stdout.match(/is skipped.*pending update/g)?.length]).toEqual([2, 3]);
    expect((await kubeDrill(lab, ORDERS, 'leader-stop')).cause).toContain('pending update');
    expect(await specs(ORDERS)).toBe(before);
  });

  it('through a Service that leads to another cluster', async () => {
    const address = await kubectl(lab, BILLING, 'get endpoints billing-ha -o jsonpath={..ip}');
    const file = join(lab.kubeconfig, '..', 'stray.json');
    const ports = [{ port: 5432 }];
    const items = [
      { kind: 'Service', spec: { ports } },
      { kind: 'Endpoints', subsets: [{ addresses: [{ ip: address }], ports }] },
    ].map((item) => ({ apiVersion: 'v1', metadata: { name: 'stray' }, ...item }));
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await kubectl(lab, ORDERS, 'create -f', file);
    const { exitCode, stderr } = await startKubeDrill(lab, ORDERS, 'switchover', ['--map', 'write=stray']);
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining('got no password of the superuser')]);
  });

  it('through a Service that leads to a copy of the cluster, which has its system identifier', async () => {
    const copy = `set -e; PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
      PGPASSWORD=$PGPASSWORD_STANDBY pg_basebackup -h 127.0.0.1 -U standby -c fast -D /tmp/copy
      rm -f /tmp/copy/standby.signal; pg_ctl -D /tmp/copy -l /tmp/copy.log -o '-p 5440' start`;
    const asPostgres = (script: string) => kubectl(lab, ORDERS, 'exec orders-0 -- su postgres -c', script);
    await asPostgres(copy);
    onTestFinished(async () => {
      await asPostgres('kill -QUIT $(head -1 /tmp/copy/postmaster.pid)');
    });
    await kubectl(lab, ORDERS, 'expose pod orders-0 --name copy --port 5432 --target-port 5440');
    const { exitCode, stderr } = await startKubeDrill(lab, ORDERS, 'switchover', ['--map', 'write=copy']);
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining('leads to another cluster')]);
  });

  it('where rights are missing, which are all named', async () => {
    const { exitCode, stderr } = await startKubeDrill(lab, 'default/orders', 'leader-stop');
    expect([exitCode, stderr]).toEqual([3, expect.stringMatching(/create pods\/exec.*delete pods/s)]);
  });
});

describe('a Patroni that runit leaves down after SIGTERM', () => {
  const terminated = (hold: string) =>
    scenarioFile('terminated', [
      { fault: 'process', target: 'any-replica', process: 'patroni', signal: 'terminate', hold },
    ]);

  it('is started by the heal', async () => {
    await whole(ORDERS);
    const { exitCode, stdout, stderr } = await startKubeDrill(lab, ORDERS, terminated('5s'));
    expect([exitCode, stderr], stdout).toEqual([0, expect.stringContaining('Patroni answers again')]);
  });

  it('is started by its guard after kill -9 of the harness', async () => {
    await whole(ORDERS);
    const run = startKubeDrill(lab, ORDERS, terminated('300s'));
    await said(run, / effective/);
    run.kill('SIGKILL');
    const { signal, stderr } = await run;
    expect(signal, stderr).toBe('SIGKILL');
    const service = `exec ${/\((orders-\d)\) effective/.exec(stderr)?.[1]} -- sv status /run/service/patroni`;
    await expect.poll(() => kubectl(lab, ORDERS, service), PATIENTLY).toMatch(/^down/);
    await expect.poll(() => kubectl(lab, ORDERS, service), PATIENTLY).toMatch(/^run/);
    await expect.poll(() => statesOf(lab, ORDERS), PATIENTLY).toEqual([...WHOLE, 'undefined undefined']);
    const heal = await startCli(['heal'], lab.environment);
    expect([heal.exitCode, heal.stdout]).toEqual([0, expect.stringContaining('Patroni answers again')]);
  });
});

describe('after kill -9 of the harness, the cluster heals with no further command', () => {
  const cluster = ORDERS;

  it.each(['leader-network-loss', 'patroni-freeze', 'etcd-quorum-loss'])('%s', async (name) => {
    await whole(cluster);
    const leader = (await membersOf(lab, cluster)).find(({ state }) => state === WHOLE[0])?.name;
    const run = startKubeDrill(lab, cluster, name);
    await said(run, name === 'etcd-quorum-loss' ? / effective/ : /leader key gone/);
    run.kill('SIGKILL');
    expect((await run).signal).toBe('SIGKILL');
    // The pod of the load has ended, and stays until the next command.
    await expect.poll(() => statesOf(lab, cluster), PATIENTLY).toEqual([...WHOLE, 'undefined undefined']);
    const phase = 'get pod patroni-chaos-orders -o jsonpath={.status.phase}';
    await expect.poll(() => kubectl(lab, cluster, phase), PATIENTLY).toBe('Succeeded');
    if (name !== 'etcd-quorum-loss') {
      const old = async () => (await membersOf(lab, cluster)).find((member) => member.name === leader)?.state;
      await expect.poll(old, PATIENTLY).toBe('replica streaming');
    }
    const heal = await startCli(['heal'], lab.environment);
    expect([heal.exitCode, heal.stdout]).toEqual([0, expect.stringContaining('the tables of the load are gone')]);
    expect(await statesOf(lab, cluster)).toEqual(WHOLE);
  });
});

it('cuts a pod without root off from the API, once Pod Security allows it, and refuses a second drill', async () => {
  await whole(BILLING);
  await kubectl(lab, BILLING, 'label namespace restricted pod-security.kubernetes.io/enforce-');
  const first = startKubeDrill(lab, BILLING, 'leader-etcd-cut-failsafe');
  await said(first, / effective/);
  // As from another machine.
  const PATRONI_CHAOS_STATE = join(lab.kubeconfig, '..', 'elsewhere');
  const second = await startKubeDrill(lab, BILLING, 'switchover', [], { PATRONI_CHAOS_STATE });
  expect([second.exitCode, second.stdout + second.stderr]).toEqual([3, expect.stringContaining('another run has')]);
  const { exitCode, stdout } = await first;
  expect(exitCode, stdout).toBe(0);
});

it("cuts a pod off from a server that is no member, while the kubelet's probes go on", async () => {
  await Promise.all([whole(ORDERS), whole(BILLING)]);
  await kubectl(lab, BILLING, 'label --overwrite namespace restricted pod-security.kubernetes.io/enforce=privileged');
  const members = await membersOf(lab, BILLING);
  const [archive] = await membersOf(lab, ORDERS);
  const reaches = (cluster: string, pod = '', address = '') =>
    kubectl(
      lab,
      cluster,
      `exec ${pod} -- python3 -c`,
      `import socket; s = socket.socket(); s.settimeout(3); print(s.connect_ex(('${address}', 8008)) == 0)`,
    );
  const both = (replica = members[0]) =>
    Promise.all([reaches(BILLING, replica?.name, archive?.ip), reaches(ORDERS, archive?.name, replica?.ip)]);
  const restarts = () =>
    kubectl(
      lab,
      BILLING,
      `get pods ${members.map(({ name }) => name).join(' ')} -o jsonpath={..containerStatuses..restartCount}`,
    );
  const before = await restarts();
  expect(await both()).toEqual(['True', 'True']);
  // Longer than its liveness probe would bear.
  const run = startKubeDrill(
    lab,
    BILLING,
    scenarioFile('alone', [{ fault: 'partition', target: 'any-replica', hold: '35s' }]),
  );
  let progress = '';
  run.stderr.on('data', (text: Buffer) => (progress += text.toString()));
  await said(run, / effective/);
  const cut = members.find(({ name }) => new RegExp(`${name}.* effective`).test(progress));
  expect(cut, progress).toBeDefined();
  expect(await both(cut)).toEqual(['False', 'False']);
  expect((await run).stderr).toContain('Patroni answers again');
  expect(await restarts()).toBe(before);
});

it('warns of every mistake of a careless StatefulSet, kills the Patroni below its PID 1, and keeps its data', async () => {
  await kubectl(lab, ORDERS, 'delete statefulset orders --cascade=foreground');
  expect((await audit(BILLING)).filter((rule) => OF_PODS.test(rule))).toEqual([]);
  const set = JSON.parse(await kubectl(lab, BILLING, 'get statefulset billing -o json')) as Careless;
  await kubectl(lab, BILLING, 'delete statefulset,poddisruptionbudget billing --cascade=foreground');
  await kubectl(lab, BILLING, 'delete endpoints -l postgres-operator.crunchydata.com/patroni');
  const { spec } = set.spec.template;
  const [database] = spec.containers;
  Object.assign(spec, { shareProcessNamespace: false, nodeName: 'node1', terminationGracePeriodSeconds: 5 });
  Object.assign(database.livenessProbe, { failureThreshold: 3, initialDelaySeconds: 30 });
  spec.volumes.push({ name: 'pgdata', emptyDir: {} });
  const careless = { ...set, metadata: { name: 'billing' }, spec: { ...set.spec, volumeClaimTemplates: [] } };
  const file = join(lab.kubeconfig, '..', 'careless.json');
  writeFileSync(file, JSON.stringify(careless));
  await kubectl(lab, BILLING, 'create -f', file);
  await whole(BILLING);
  expect((await audit(BILLING)).filter((rule) => OF_PODS.test(rule))).toEqual([
    'data-on-emptydir',
    'pods-on-one-node',
    'short-liveness-probe',
    'short-grace-period',
    'no-disruption-budget',
  ]);
  expect(await kubeDrill(lab, BILLING, 'patroni-kill')).toMatchObject({
    verdict: 'pass',
    faults: [{ proof: expect.stringContaining('PostgreSQL has ended with it') as string }],
  });
  expect(await kubeDrill(lab, BILLING, 'leader-stop')).toMatchObject({
    cause: expect.stringContaining('could lose its data') as string,
  });
});

interface Careless {
  spec: { template: { spec: { containers: [{ livenessProbe: object }]; volumes: object[] } } };
}
