import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Cluster, PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { EnvironmentError } from '../../core/errors.js';
import { composeDirectory, stateDirectory } from '../../core/paths.js';
import type { Engine } from '../../infra/docker/engine.js';
import { isKeptElsewhere, parseRunLabel } from '../../infra/docker/labels.js';
import { hasOnlyNetworks, listResources } from '../../infra/docker/sweep.js';
import { composeProjectOf } from '../../targets/stack/stack.js';
import type { WrittenPackages } from '../../cluster/topology/packages.js';
import type { ReplicationMode } from '../../cluster/topology/replication-modes.js';

/** The options of `up` that chose its stack, with absolute paths. `set` may hold a secret. */
export interface KeptOptions extends WrittenPackages {
  for?: string | undefined;
  config?: readonly string[] | undefined;
  stack?: string | undefined;
  set?: readonly string[] | undefined;
  topology?: string | undefined;
  profile?: string | undefined;
  replication?: ReplicationMode | undefined;
  tls?: boolean | undefined;
  data?: string[] | undefined;
  extension?: readonly string[] | undefined;
  locale?: readonly string[] | undefined;
}

/** What `up` stores of its stack, so that runs of other processes can use it. */
export interface KeptStack {
  cluster: Omit<Cluster, 'topology' | 'nodes'>;
  nodes: (Omit<StackNode, 'ports'> & { ports: Record<string, PublishedPort> })[];
  /** `openHash` is that of the same stack without isolation. */
  topology: { name: string; hash: string; openHash?: string; isIsolated?: boolean | undefined };
  settings: StackSettings;
  /** The options of `up` that chose the stack, as they were typed, but without secrets. */
  options: string;
  chosen?: KeptOptions;
}

/** The folder of a kept stack's state. It holds passwords. */
export function locateKeptStack(runId: string): string {
  return join(stateDirectory(), 'stacks', runId.slice(0, 8));
}

/** `open` is its topology without isolation: a run that needs none may attach too. */
export function storeKeptStack(
  { topology, nodes, ...cluster }: Cluster,
  settings: StackSettings,
  started: Pick<KeptStack, 'options' | 'chosen'>,
  open: Topology,
): void {
  const kept: KeptStack = {
    cluster,
    nodes: storeNodes(nodes),
    topology: {
      name: topology.name,
      hash: hashTopology(topology),
      openHash: hashTopology(open),
      isIsolated: topology.isIsolated,
    },
    settings,
    ...started,
  };
  const file = locateRecord(cluster.runId);
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileSync(file, JSON.stringify(kept), { mode: 0o600 });
}

/** Nodes in a form that JSON can hold. */
export function storeNodes(nodes: readonly StackNode[]): KeptStack['nodes'] {
  return nodes.map((node) => ({ ...node, ports: Object.fromEntries(node.ports) }));
}

export function restoreNodes(nodes: KeptStack['nodes']): StackNode[] {
  return nodes.map((node) => ({ ...node, ports: new Map(Object.entries(node.ports)) }));
}

export function forgetKeptStack(runId: string): void {
  rmSync(locateKeptStack(runId), { recursive: true, force: true });
}

/** The run labels of the stacks that `up` left on this engine, in this scope. */
export async function listKeptStacks(engine: Pick<Engine, 'docker'>): Promise<string[]> {
  return (await listOwnStacks(engine)).filter((run) => existsSync(locateRecord(run)));
}

/** The run labels of the stacks on this engine, except those that another scope has kept. */
export async function listOwnStacks({ docker }: Pick<Engine, 'docker'>): Promise<string[]> {
  return (await listResources(docker))
    .filter((resources) => !hasOnlyNetworks(resources))
    .map(({ run }) => run)
    .filter((run) => !isKeptElsewhere(parseRunLabel(run)));
}

/** The kept stack with that name, or else the only one. @throws as chooseKeptStack */
export async function findKeptStack(engine: Pick<Engine, 'docker'>, name?: string): Promise<KeptStack> {
  const runId = chooseKeptStack(await listKeptStacks(engine), name);
  return JSON.parse(readFileSync(locateRecord(runId), 'utf8')) as KeptStack;
}

const NAMING = { 'attach to': 'run --attach NAME', show: 'up --show NAME' };

/** @throws EnvironmentError unless exactly one of these stacks fits */
export function chooseKeptStack(
  runIds: readonly string[],
  name: string | undefined,
  purpose: keyof typeof NAMING = 'attach to',
): string {
  const names = runIds.map(composeProjectOf);
  const [runId, ...others] = runIds.filter((one) => name === undefined || composeProjectOf(one) === name);
  if (runId === undefined) {
    throw new EnvironmentError(`there is no running stack ${name ?? `to ${purpose}`}`, {
      code: 'NO_RUNNING_STACK',
      hint:
        names.length > 0
          ? `These are running: ${names.join(', ')}.`
          : 'Start one with `patroni-chaos up`, as the same user and with the same PATRONI_CHAOS_SCOPE.',
    });
  }
  if (others.length > 0) {
    throw new EnvironmentError(`expected one running stack, got ${names.join(' and ')}`, {
      code: 'SEVERAL_RUNNING_STACKS',
      hint: `Name one with \`${NAMING[purpose]}\`, or remove the others with \`patroni-chaos down NAME\`.`,
    });
  }
  return runId;
}

/** Identifies the containers of a topology. It is the same in a global installation and in a project's own. */
export function hashTopology({ composeFile }: Pick<Topology, 'composeFile'>): string {
  const text = readFileSync(composeFile, 'utf8').replaceAll(composeDirectory(), '');
  return createHash('sha256').update(text).digest('hex');
}

function locateRecord(runId: string): string {
  return join(locateKeptStack(runId), 'stack.json');
}
