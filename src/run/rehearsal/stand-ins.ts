import { patroniNodes } from '../../cluster/components/cluster.js';
import { isLeader, patroniStatus, restOf } from '../../cluster/components/patroni/client.js';
import { WATCHDOG_DEVICE } from '../../cluster/topology/add-ons/watchdog.js';
import { post } from '../../core/http.js';
import { timeout } from '../../core/timeouts.js';
import { allOf } from '../../scenario/steps/define-step.js';
import type { Operation } from '../../scenario/steps/operations.js';
import { addWatchdogDevice, rewriteHaproxyFile, rewritePatroniFile, rewriteUnit } from '../../targets/stack/rewrite.js';
import { findNode, listProxies, runOn, type Twin } from './twin.js';

/** What a runbook leaves to a host's kernel, to its service manager and to the operator. A twin has none of them. */

/** Gives each node the watchdog device that its host has, and a `modprobe` that makes an emulated one. */
export async function provideDevices(twin: Twin): Promise<void> {
  const { operations, before } = twin.change;
  for (const name of operations.flatMap((one) => (one.do === 'add-watchdog' ? one.nodes : []))) {
    const [node, device] = [findNode(twin, name), before.layout?.nodes[name]?.watchdog?.device];
    await runOn(twin, node, 'ln', '-sf', '/opt/patroni/add-ons/watchdog/install', '/sbin/modprobe');
    if (device === 'usable' || device === 'denied') await addWatchdogDevice(twin.docker, node);
    if (device === 'denied') await runOn(twin, node, 'chown', 'root', WATCHDOG_DEVICE);
  }
}

/** Does the operator's part of a step by hand. */
export async function doByHand(operation: Operation, twin: Twin): Promise<void> {
  if (operation.do !== 'restart-replicas' && operation.do !== 'restart-leader') return storeFiles(operation, twin);
  for (const node of patroniNodes(twin.cluster)) {
    const status = await patroniStatus(node, timeout('answer'));
    if (!status.pending_restart || isLeader(status) !== (operation.do === 'restart-leader')) continue;
    const answer = await post(restOf(node), '/restart', '{}', timeout('gracefulStop'));
    if (answer.status >= 300) throw new Error(`${node.name}: ${answer.body}`);
  }
}

/** A container renders its files at each start. This makes those of an operation the ones that it renders. */
export async function storeFiles(operation: Operation, twin: Twin): Promise<void> {
  if (!('as' in operation) || operation.do === 'verify-settings') return;
  const { docker, cluster, stacks } = twin;
  const nodes = 'nodes' in operation ? operation.nodes.map((name) => findNode(twin, name)) : listProxies(twin);
  const rewrite = { 'copy-patroni': rewritePatroniFile, 'copy-haproxy': rewriteHaproxyFile, 'edit-unit': rewriteUnit }[
    operation.do
  ];
  await allOf(nodes.map((node) => rewrite(docker, cluster, node, stacks[operation.as])));
}
