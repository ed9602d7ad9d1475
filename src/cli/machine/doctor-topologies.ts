import { once } from 'node:events';
import { findBridgeObstacle } from '../../cluster/components/vip/bridge-access.js';
import type { Engine } from '../../infra/docker/engine.js';
import { tryStackNetwork } from '../../infra/setup/trial-network.js';
import { tryOne, type TriedEngine } from '../../scenario/faults/capabilities.js';
import type { Trial } from '../../scenario/faults/trial.js';
import { findImages, wantedTargets } from '../../infra/images/images.js';
import { isFree, unsharedPorts } from '../../cluster/topology/ports.js';
import type { Topology } from '../../cluster/topology/topology.js';
import type { Capability } from './doctor.js';

/** Whether a topology can run on this machine, and what it needs for that. */
export interface TopologyDiagnosis {
  name: string;
  title: string;
  canRun: Capability;
  /** Images that are not there yet, by target; null: unknown without an engine. */
  missingImages: string[] | null;
  /** What it needs from the engine and its kernel, beyond what every topology does. */
  needs: { name: string; answer: Capability; obstacle?: string }[];
  /** The ports that `up` publishes under their own numbers, and whether they are free on this machine. */
  ports: { number: number; isFree: boolean }[];
  /** What to do; empty where nothing is missing. */
  advice: string[];
}

/** An address on a bridge of the stack, which keepalived or another program moves with VRRP or ARP. */
const MOVING_ADDRESS: Trial = {
  name: 'virtual IP (NET_ADMIN, VRRP)',
  how: { script: 'iptables -A OUTPUT -p 112 -d 224.0.0.18 -j ACCEPT' },
};
const STACK_NETWORK: Trial = { name: 'the network of a stack', how: { run: tryStackNetwork } };
const LOCAL_BRIDGE = "the stack's network on this machine";

type Need = TopologyDiagnosis['needs'][number];

/** What the diagnoses of all topologies share. */
export interface Asked {
  /** Null: no engine answers. */
  engine: Engine | null;
  /** Null until set-up has made the image of the tools. */
  tried: TriedEngine | null;
}

/** Why no stack may run on this engine; null: nothing speaks against it, or it cannot be tried before set-up. */
export async function stackObstacle(tried: TriedEngine | null): Promise<Need | null> {
  const found = tried && (await tryOne(tried, STACK_NETWORK));
  return found === null || found.answer === 'yes' ? null : { name: STACK_NETWORK.name, ...found };
}

/** The diagnosis of a topology on an engine that has that obstacle for every stack. */
export function withObstacle(found: TopologyDiagnosis, need: Need | null): TopologyDiagnosis {
  if (need === null) return found;
  const canRun = found.canRun === 'no' ? 'no' : need.answer;
  return { ...found, canRun, needs: [need, ...found.needs], advice: [need.obstacle ?? need.name, ...found.advice] };
}

/** Whether these topologies can run here. Each image is looked up once, since Podman takes its time for that. */
export async function diagnoseTopologies(
  topologies: readonly Topology[],
  { engine, tried }: Asked,
): Promise<TopologyDiagnosis[]> {
  const [images, ofMovingAddress] = await Promise.all([
    engine && findImages(engine, { composeFiles: topologies.map(({ composeFile }) => composeFile) }),
    topologies.some(movesAddress) ? needsOfMovingAddress({ engine, tried }) : [],
  ]);
  const diagnoses: TopologyDiagnosis[] = [];
  // In turn, since topologies have the same ports, and a look at one takes it for a moment.
  for (const topology of topologies) {
    const { name, title, composeFile } = topology;
    const needs = movesAddress(topology) ? ofMovingAddress : [];
    const numbers = engine?.isLocal === false ? [] : unsharedPorts(topology);
    const ports = await Promise.all(numbers.map(async (number) => ({ number, isFree: await isFree(number) })));
    const missingImages =
      images && wantedTargets({ composeFiles: [composeFile] }).filter((one) => images.missing.includes(one));
    const found = { name, title, missingImages, needs, ports };
    const usable = engine ? 'yes' : 'unknown';
    const canRun = (['no', 'unknown'] as const).find((bad) => needs.some(({ answer }) => answer === bad)) ?? usable;
    diagnoses.push({ ...found, canRun, advice: adviceFor(found, topology, engine) });
  }
  return diagnoses;
}

function movesAddress({ routes }: Topology): boolean {
  return Object.values(routes).some(({ vip }) => vip !== undefined);
}

async function needsOfMovingAddress({ engine, tried }: Asked): Promise<Need[]> {
  const { name } = MOVING_ADDRESS;
  if (!engine) return [name, LOCAL_BRIDGE].map((each) => ({ name: each, answer: 'unknown' }));
  const [moving, bridge] = await Promise.all([
    tried && tryOne(tried, MOVING_ADDRESS),
    tryBridge(engine, tried?.signal),
  ]);
  return [{ name, ...(moving ?? { answer: 'unknown' }) }, bridge];
}

async function tryBridge(engine: Engine, deadline = new AbortController().signal): Promise<Need> {
  const name = LOCAL_BRIDGE;
  const isTooLate = once(deadline, 'abort').then(() => undefined);
  const why = await Promise.race([findBridgeObstacle(engine), isTooLate]).catch(() => undefined);
  if (why === undefined) return { name, answer: 'unknown' };
  return why === null
    ? { name, answer: 'yes' }
    : { name, answer: 'no', obstacle: `its virtual IP is out of reach: ${why}` };
}

function adviceFor(
  { missingImages, needs, ports }: Pick<TopologyDiagnosis, 'missingImages' | 'needs' | 'ports'>,
  topology: Topology,
  engine: Engine | null,
): string[] {
  const missing = missingImages ?? [];
  const taken = ports.filter(({ isFree: free }) => !free).map(({ number }) => number);
  return [
    ...(engine ? [] : ['no engine answers: `patroni-chaos setup` starts one']),
    ...needs.flatMap(({ obstacle }) => obstacle ?? []),
    ...(missing.length === 0
      ? []
      : [`its first run builds ${missing.join(', ')} from Debian packages, which needs the network`]),
    ...(taken.length === 0
      ? []
      : [`taken on this machine: ${taken.map((number) => describeTaken(number, topology)).join(', ')}`]),
  ];
}

/** A taken port, and the variable for another one where a stack is started by hand. `up` takes another by itself. */
function describeTaken(number: number, { services }: Topology): string {
  const port = services.flatMap(({ ports }) => Object.values(ports)).find(({ container }) => container === number);
  return port ? `${number} (by hand: ${port.env})` : String(number);
}
