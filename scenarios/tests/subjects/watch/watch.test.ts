import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { endpointOf, patroniNodes, type StackNode } from '../../../../src/cluster/components/cluster.js';
import { dcsNodes } from '../../../../src/cluster/components/dcs-registry.js';
import { changePatroniConfig, patroniMembers, restOf } from '../../../../src/cluster/components/patroni/client.js';
import { post } from '../../../../src/core/http.js';
import { packageRoot } from '../../../../src/core/paths.js';
import { waitFor } from '../../../../src/core/wait.js';
import { readHistory } from '../../../../src/history/read.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { execute } from '../../../../src/infra/docker/exec.js';
import { newRunOwner, runLabelOf } from '../../../../src/infra/docker/labels.js';
import { remotesOf, runScript } from '../../../../src/infra/remote/remotes.js';
import { PROCESS_MODELS } from '../../../../src/cluster/components/process-models.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { provideImages } from '../../../../src/infra/setup/stack-images.js';
import { bringUp, removeStack } from '../../../../src/targets/stack/stack.js';
import { imageNeeds, resolveStack } from '../../../../src/cluster/topology/resolve-stack.js';
import { REPORTS, startCli } from '../../support/cli.js';

const engine = await connectEngine();
const ALL_ELIGIBLE = /died now: (\d+) – (\d+) s without writes.*eligible: patroni\d \([^)]*\), patroni\d/;

function address(node: StackNode, port: string): string {
  const endpoint = endpointOf(node, port);
  return `${endpoint.host}:${endpoint.port}`;
}

/** A stack that is removed after the test, and what an operator or a failure does to it. */
async function startStack(named: Parameters<typeof resolveStack>[0], signal: AbortSignal) {
  const stack = await resolveStack(named);
  const images = await provideImages(engine, imageNeeds([stack]), { log: () => undefined, signal });
  const runId = runLabelOf(newRunOwner(false));
  onTestFinished(() => removeStack(engine, runId));
  const { cluster } = await bringUp({ ...stack, runId, engine, images, keep: false, seed: 1, signal });
  const node = (name: string | undefined): StackNode => {
    const found = cluster.nodes.find((one) => one.name === name);
    if (!found) throw new Error(`no node ${String(name)}`);
    return found;
  };
  const run = ({ ref }: StackNode, ...command: string[]) =>
    execute(engine.docker, ref.id, command, { user: 'postgres' });
  return {
    cluster,
    node,
    withRole: async (role: string) =>
      node((await patroniMembers(node('patroni1'))).find((one) => one.role === role)?.name),
    sql: (at: StackNode, text: string) => run(at, 'psql', '-c', text),
    configure: async (change: object) =>
      expect((await changePatroniConfig(restOf(node('patroni1')), change)).status).toBe(200),
    signalPatroni: (at: StackNode, name: 'STOP' | 'CONT') =>
      runScript(
        remotesOf(engine, cluster),
        at,
        'processes',
        `kill -${name} $(pgrep -o ${PROCESS_MODELS.patroni.pgrep})`,
      ),
    container: ({ ref }: StackNode) => engine.docker.getContainer(ref.id),
    /** Adds or deletes the rule that drops its packets to the DCS. */
    dcsRule: (at: StackNode, change: '-A' | '-D', port: number) =>
      runScript(remotesOf(engine, cluster), at, 'network', `iptables ${change} OUTPUT -p tcp --dport ${port} -j DROP`),
  };
}

/** Starts `watch` as a role with the rights that the manual asks for. */
async function startWatch({ cluster, sql, withRole }: Awaited<ReturnType<typeof startStack>>, ...args: string[]) {
  await sql(await withRole('leader'), 'GRANT pg_monitor TO app');
  const out = join(REPORTS, `watch-${cluster.topology.name}`);
  rmSync(out, { recursive: true, force: true });
  const urls = patroniNodes(cluster).flatMap((node) => ['--patroni', `http://${address(node, 'rest')}`]);
  const options = ['--user', 'app', '--dbname', 'app', '--rate', '5', '--interval', '1s', '--out', out];
  const child = startCli(['watch', ...urls, ...options, ...args], { PGPASSWORD: cluster.credentials.app });
  let unread = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (unread += chunk.toString()));
  onTestFinished(async () => {
    child.kill('SIGKILL');
    mkdirSync(out, { recursive: true });
    writeFileSync(join(out, 'output.txt'), (await child).stdout);
  });
  /** The next match in its output, after the one before. */
  const says = (sign: RegExp): Promise<RegExpExecArray> =>
    waitFor(
      () => {
        const value = sign.exec(unread);
        if (!value) return { done: false, saw: unread.slice(-2000) };
        unread = unread.slice(value.index + value[0].length);
        return { done: true, value };
      },
      { what: String(sign), timeoutMs: 120_000 },
    );
  /** Expects the next report to name that cause, and no other checks of it to fail than those. */
  const reports = async (cause: string, failing: string[] = []) => {
    const [page] = await says(/\S+\/report\.html/);
    const folder = resolve(packageRoot(), dirname(page));
    const result = JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8')) as RunResult;
    expect.soft(result.title).toContain(cause);
    expect
      .soft(result.checks.filter(({ verdict }) => verdict === 'fail'))
      .toMatchObject(failing.map((name) => ({ name })));
    return { ...result, folder };
  };
  return { says, reports };
}

function expectAsForecast({ timings }: RunResult, [, least, most]: RegExpExecArray): void {
  expect.soft(timings.writeOutageMs).toBeGreaterThan(Number(least) * 1000);
  expect.soft(timings.writeOutageMs).toBeLessThan(Number(most) * 1000);
}

it('watch behind PgBouncer tells a switchover, a lost DCS and a death apart', async ({ signal }) => {
  const stack = await startStack(
    {
      topology: 'routes',
      profile: 'fast',
      routes: ['pgbouncer-haproxy'],
      settings: { pgbouncerPoolMode: 'transaction' },
      tags: { patroni3: { nosync: true, nofailover: true } },
    },
    signal,
  );
  const { says, reports } = await startWatch(
    stack,
    '--route',
    `app=${address(stack.node('pgbouncer-haproxy'), 'pgbouncer')}`,
  );
  await says(/without writes.*not patroni3 \(nofailover\)/);

  const first = await stack.withRole('leader');
  await post(restOf(first), '/switchover', JSON.stringify({ leader: first.name }), 30_000);
  await reports(`${first.name} shut PostgreSQL down and released the leader key`);

  const second = await stack.withRole('leader');
  await stack.dcsRule(second, '-A', 2379);
  await says(/BACK after.*timeline 3/);
  await stack.dcsRule(second, '-D', 2379);
  await reports(`${second.name} lost its DCS`);

  // Writes come back while the old leader is down: this release lets the nosync replica confirm them.
  await stack.configure({ synchronous_mode: 'yes', synchronous_mode_strict: 'true' });
  await says(/warning: .*only patroni3 \(nosync\)/);
  const forecast = await says(/died now: (\d+) – (\d+) s without writes/);
  await stack.container(first).kill();
  await says(/BACK after.*timeline 4/);
  await stack.container(first).start();
  expectAsForecast(await reports(`${first.name} stopped answering`), forecast);
});

it('watch with Consul forecasts what Patroni then does', async ({ signal }) => {
  const stack = await startStack({ topology: 'consul', profile: 'fast' }, signal);
  const servers = dcsNodes(stack.cluster).map((node) => address(node, 'client'));
  const { says, reports } = await startWatch(
    stack,
    '--route',
    `app=${address(stack.node('haproxy'), 'readWrite')}`,
    '--dcs',
    `consul://${servers.join(',')}`,
  );
  await says(ALL_ELIGIBLE);

  await stack.configure({ pause: 'true', ttl: '20', synchronous_mode: 'false' });
  await says(/no failover, Patroni is paused; eligible: patroni/);
  // A delay, since Patroni ends a pg_wal_replay_pause() in its next cycle.
  await stack.configure({ pause: null, postgresql: { recovery_conf: { recovery_min_apply_delay: '1h' } } });
  const replica = await stack.withRole('replica');
  await expect
    .poll(() => stack.sql(replica, 'SHOW recovery_min_apply_delay'), { timeout: 60_000, interval: 1000 })
    .toContain('1h');
  const first = await stack.withRole('leader');
  await stack.sql(
    first,
    "BEGIN; CREATE TABLE delayed (); COMMIT; SELECT pg_logical_emit_message(true, 'test', repeat('x', 20000000))",
  );
  await says(/no upper bound.* MB to replay/);
  await stack.configure({ postgresql: { recovery_conf: null } });
  await says(ALL_ELIGIBLE);

  await stack.dcsRule(first, '-A', 8500);
  await says(/BACK after.*timeline 2/);
  await stack.dcsRule(first, '-D', 8500);
  await reports(`${first.name} lost its DCS`);

  const forecast = await says(ALL_ELIGIBLE);
  const second = await stack.withRole('leader');
  await stack.container(second).kill();
  await says(/BACK after.*timeline 3/);
  await stack.container(second).start();
  expectAsForecast(await reports(`${second.name} stopped answering`), forecast);
});

it('watch writes little to a leader whose Patroni hangs, and still finds the split-brain', async ({ signal }) => {
  const stack = await startStack({ topology: 'haproxy', profile: 'fast' }, signal);
  const { says, reports } = await startWatch(stack, '--route', `app=${address(stack.node('haproxy'), 'readWrite')}`);
  await says(ALL_ELIGIBLE);
  const leader = await stack.withRole('leader');
  await stack.signalPatroni(leader, 'STOP');
  await says(/BACK after.*timeline 2/);
  await stack.signalPatroni(leader, 'CONT');
  const { folder } = await reports(`${leader.name} stopped answering; its PostgreSQL kept running`, ['stale-writes']);

  const events = await readHistory(join(folder, 'history.ndjson'));
  const writes = events.filter((event) => event.kind === 'direct-write');
  const promotedMs = writes.find(({ target }) => target !== leader.name)?.t ?? 0;
  const inElection = writes.filter(({ t }) => t > promotedMs - 9000 && t < promotedMs - 1000);
  expect(inElection.length).toBeGreaterThan(0);
  expect(inElection.length).toBeLessThanOrEqual(2);
});
