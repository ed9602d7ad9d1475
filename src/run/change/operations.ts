import { nodeOf, patroniNodes, type StackNode } from '../../cluster/components/cluster.js';
import { haproxyWorker } from '../../cluster/components/haproxy/client.js';
import { isLeader, restOf } from '../../cluster/components/patroni/client.js';
import { settleRouters } from '../../cluster/components/routers.js';
import { post } from '../../core/http.js';
import { timeout } from '../../core/timeouts.js';
import { retry, sleep } from '../../core/wait.js';
import { execute } from '../../infra/docker/exec.js';
import {
  addWatchdogDevice,
  dynamicHbaOf,
  rewriteHaproxyFile,
  rewritePatroniFile,
  rewriteUnit,
} from '../../targets/stack/rewrite.js';
import { allOf } from '../../scenario/steps/define-step.js';
import { patronictlArguments, type Operation } from '../../scenario/steps/operations.js';
import { isProxy } from '../../cluster/topology/custom-haproxy.js';
import { withoutApplyDelay } from '../config/apply-delay.js';
import { awaitWhole } from '../steps/conditions.js';
import { targetsOf } from '../load/targets.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import {
  loopWaitMs,
  membersOf,
  verify,
  verifyDevice,
  verifyMembers,
  verifyPause,
  verifyRead,
  verifySettings,
  verifyWatchdog,
  type Changing,
} from './verify.js';

const SERVICE = '/run/service/patroni';
/** Patroni reloads PostgreSQL, and looks a second later for what needs a restart (postgresql/config.py). */
const APPLY_MS = 3000;

/** Does to a twin what the runbook tells an administrator, and waits for its effect. @throws where either fails. */
export async function carryOut(operation: Operation, twin: Changing): Promise<void> {
  const { docker, cluster, stacks, signal } = twin;
  const nodes = 'nodes' in operation ? operation.nodes.map((name) => nodeOf(cluster, name)) : [];
  const proxies = cluster.topology.services.filter(isProxy).map(({ name }) => nodeOf(cluster, name));
  switch (operation.do) {
    case 'add-watchdog':
      return allOf(nodes.map((node) => addWatchdogDevice(docker, node)));
    case 'copy-patroni':
      return allOf(nodes.map((node) => rewritePatroniFile(docker, cluster, node, stacks[operation.as])));
    case 'edit-unit':
      return allOf(nodes.map((node) => rewriteUnit(docker, cluster, node, stacks[operation.as])));
    case 'copy-haproxy':
      return allOf(proxies.map((node) => rewriteHaproxyFile(docker, cluster, node, stacks[operation.as])));
    case 'reload-haproxy':
      return allOf(proxies.map((node) => reloadHaproxy(node, twin)));
    case 'reload-patroni':
      for (const node of await leaderLast(nodes, twin)) await inNode(node, ['s6-svc', '-h', SERVICE], twin);
      // It reads the file at the start of its next cycle.
      return sleep(loopWaitMs(twin) + APPLY_MS, signal);
    case 'restart-patroni':
      for (const node of await leaderLast(nodes, twin)) await restartPatroni(node, twin);
      return;
    case 'edit-config':
      return editConfig(operation, twin);
    case 'pause':
    case 'resume':
      await patronictl(operation, twin);
      return verifyPause(twin, operation.do === 'pause');
    case 'restart-replicas':
    case 'restart-leader':
      // `--pending` passes over a member that has not noticed yet, as right after a resume.
      await sleep(loopWaitMs(twin) + APPLY_MS, signal);
      await patronictl(operation, twin);
      return withoutApplyDelay(stacks.after.settings, targetsOf(cluster, undefined), () => verifyMembers(twin));
    case 'verify-members':
      await patronictl(operation, twin);
      return verifyMembers(twin);
    case 'verify-settings':
      await patronictl(operation, twin);
      return verifySettings(twin, operation.as);
    case 'verify-device':
      return verifyDevice(twin, nodes);
    case 'verify-watchdog':
      return verifyWatchdog(twin);
    case 'verify-routes':
      await awaitWhole(cluster, signal);
      return settleRouters(cluster, signal);
  }
}

function inNode(node: StackNode, command: string[], { docker, signal }: Changing): Promise<string> {
  return execute(docker, containerIdOf(node), command, { signal, timeoutMs: timeout('recovered') });
}

async function patronictl(operation: Operation, twin: Changing): Promise<void> {
  const { scope, versions } = twin.cluster;
  const [node] = patroniNodes(twin.cluster);
  if (!node) throw new Error('a stack without a Patroni node');
  const words = patronictlArguments(operation, { scope, version: versions.patroni });
  const output = await inNode(node, ['patronictl', '-c', '/etc/patroni/patroni.yml', ...words], twin);
  // It ends with 0 after a refusal. A member that needs no restart is none.
  const [refusal] =
    /^Failed: (?!.*restart conditions are not satisfied|restart .*Access is denied).*/m.exec(output) ?? [];
  if (refusal) throw new Error(`patronictl ${words.join(' ')}: ${refusal}`);
  // The runbook asks for a host that the allowlist admits. Where that is no node, the harness stands for it.
  for (const [, name = ''] of output.matchAll(/^Failed: restart for member (\w+), .*Access is denied/gm)) {
    const rest = restOf(nodeOf(twin.cluster, name));
    const { status, body } = await post(rest, '/restart', '{"restart_pending":true}', timeout('gracefulStop'));
    if (status >= 300 && !body.includes('conditions are not satisfied')) throw new Error(`${name}: ${body}`);
  }
}

async function editConfig(operation: Operation & { do: 'edit-config' }, twin: Changing): Promise<void> {
  const hba = operation.hba && JSON.stringify(dynamicHbaOf(twin.cluster, twin.stacks[operation.hba]) ?? null);
  const set = [...operation.set, ...(hba ? [`postgresql.pg_hba=${hba}`] : [])];
  await patronictl({ ...operation, set }, twin);
  await verifyRead(twin, set);
  // GET /config can be ahead of the cycle that applies it.
  await sleep(loopWaitMs(twin) + APPLY_MS, twin.signal);
}

async function leaderLast(nodes: readonly StackNode[], twin: Changing): Promise<StackNode[]> {
  const members = await retry('the roles of the members', () => membersOf(twin), twin.signal);
  const leader = members.find(({ status }) => isLeader(status))?.node.name;
  return nodes.toSorted((a, b) => Number(a.name === leader) - Number(b.name === leader));
}

/** SIGTERM to Patroni alone, as systemd sends it under KillMode=process. */
async function restartPatroni(node: StackNode, twin: Changing): Promise<void> {
  await inNode(node, ['s6-svc', '-wr', '-t', SERVICE], twin);
  await verifyMembers(twin);
}

async function reloadHaproxy(proxy: StackNode, twin: Changing): Promise<void> {
  const before = await retry(`the worker of ${proxy.name}`, () => haproxyWorker(proxy), twin.signal);
  await twin.docker.getContainer(containerIdOf(proxy)).kill({ signal: 'SIGUSR2' });
  await verify(`a new worker of ${proxy.name}`, twin, async () =>
    (await haproxyWorker(proxy)) === before ? ['the old one'] : [],
  );
  await settleRouters(twin.cluster, twin.signal);
}
