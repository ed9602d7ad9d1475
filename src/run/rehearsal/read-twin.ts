import { patroniNodes, type StackNode } from '../../cluster/components/cluster.js';
import { restOf } from '../../cluster/components/patroni/client.js';
import { discoverCluster, type RunningCluster } from '../../cluster/components/patroni/discover.js';
import { openDeployedFiles } from '../../cluster/source/file-system.js';
import type { HostFile, NodeFacts, ProxyFacts } from '../../cluster/source/host-facts.js';
import { WATCHDOG_DEVICE } from '../../cluster/topology/add-ons/watchdog.js';
import { retry } from '../../core/wait.js';
import { dynamicHbaOf, previewFile } from '../../targets/stack/rewrite.js';
import { describeHost, listProxies, NODE, runOn, type Twin } from './twin.js';
import { findKey } from '../../core/node-names.js';

/** A program's file on the twin, with its text after the change. */
export interface TwinFile extends HostFile {
  after: string;
}

/** What an audit would read of the twin. */
export interface TwinReading {
  cluster: Pick<RunningCluster, 'scope' | 'systemId' | 'config' | 'versions'>;
  /** Operations name a node by its `key`. */
  nodes: (NodeFacts & { key: string; file: TwinFile })[];
  proxies: (ProxyFacts & { file: TwinFile })[];
  /** The pg_hba of the dynamic configuration after the change. */
  hba: string[] | undefined;
}

/** Reads the proxies only if the change affects them. @throws if a node does not answer. */
export async function readTwin(twin: Twin): Promise<TwinReading> {
  const members = patroniNodes(twin.cluster);
  const [first] = members;
  if (!first) throw new Error('a stack without a Patroni node');
  const affected = twin.change.operations.some((one) => one.do === 'copy-haproxy' || one.do === 'reload-haproxy');
  const [cluster, nodes, proxies] = await Promise.all([
    retry('the configuration of the twin', () => discoverCluster(restOf(first)), twin.signal),
    Promise.all(members.map((node) => readNode(twin, node))),
    Promise.all((affected ? listProxies(twin) : []).map((node) => readProxy(twin, node))),
  ]);
  return { cluster, nodes, proxies, hba: dynamicHbaOf(twin.cluster, twin.stacks.after) };
}

async function readFile(twin: Twin, node: StackNode): Promise<TwinFile> {
  const ownPath = describeHost(node).file;
  const [modified, ...lines] = (await runOn(twin, node, 'sh', '-c', 'stat -Lc %Y "$0" && cat "$0"', ownPath)).split(
    '\n',
  );
  const after = await previewFile(twin.docker, twin.cluster, node, twin.stacks.after);
  const [host, path] = [{ name: node.name, ssh: [], isRoot: true }, `${node.name}:${ownPath}`];
  return { host, path, label: path, ownPath, modifiedS: Number(modified), text: lines.join('\n'), after };
}

async function readNode(twin: Twin, node: StackNode): Promise<TwinReading['nodes'][number]> {
  const file = await readFile(twin, node);
  const { unit, watchdog } = twin.change.before.layout?.nodes[findKey(node)] ?? {};
  const settings = unit ?? { restart: 'always', restartDelayMs: 100, killMode: 'process' };
  const shown = { KillMode: settings.killMode, UnitFileState: 'disabled' };
  const device = watchdog?.device;
  const script = 'test ! -e "$0" || stat -Lc "%U:%G, mode %a" "$0"';
  const owner = device === 'denied' ? await runOn(twin, node, 'sh', '-c', script, WATCHDOG_DEVICE) : '';
  return {
    key: findKey(node),
    file,
    program: 'patroni',
    fileSystem: openDeployedFiles([]),
    host: { ...file.host, addresses: [] },
    user: 'postgres',
    python: 'python3',
    files: [file],
    env: [],
    patronictl: ['patronictl', '-c', NODE.file],
    unit: { name: 'patroni.service', settings, shown, places: {} },
    watchdog: { path: WATCHDOG_DEVICE, owner: owner.trim(), device },
  };
}

async function readProxy(twin: Twin, node: StackNode): Promise<TwinReading['proxies'][number]> {
  const file = await readFile(twin, node);
  const launch = { program: 'haproxy', env: [], fileSystem: openDeployedFiles([]) } as const;
  return {
    ...launch,
    file,
    files: [file],
    host: { ...file.host, addresses: [] },
    unit: 'haproxy',
    executable: 'haproxy',
    paths: [file.ownPath],
  };
}
