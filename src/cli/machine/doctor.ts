import { setMaxListeners } from 'node:events';
import pc from 'picocolors';
import { formatJson } from '../json-output.js';
import { listTopologies, loadTopology } from '../../cluster/topology/topology.js';
import { EnvironmentError, ExitCode } from '../../core/errors.js';
import { stateDirectory } from '../../core/paths.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { TRIALS, tryAll, type TriedEngine } from '../../scenario/faults/capabilities.js';
import { connectEngine, type Engine } from '../../infra/docker/engine.js';
import { ownerState, parseRunLabel } from '../../infra/docker/labels.js';
import { listResources, removeResources, type RunResources } from '../../infra/docker/sweep.js';
import { readHost } from '../../infra/setup/host.js';
import { findImages } from '../../infra/images/images.js';
import { diagnose, type Diagnostics } from '../../infra/setup/diagnostics.js';
import { diagnoseTopologies, stackObstacle, withObstacle, type TopologyDiagnosis } from './doctor-topologies.js';
import type { CommandResult } from '../scenarios/list.js';
import { formatResults } from './setup.js';

/** For what the trials have left at the deadline. The next run sweeps the rest. */
const REMOVAL_MS = 4000;

/** Result of one trial; unknown without an engine or a tools image, or if it could not be tried in time. */
export type Capability = 'yes' | 'no' | 'unknown';

/** The result of `doctor`, printed as JSON with `--json`. */
export interface Diagnosis extends Diagnostics {
  /** By the trial's name. */
  capabilities: Record<string, Capability>;
  /** The reason for each capability that is missing, or that could not be tried. */
  obstacles: Record<string, string>;
  /** Whether each topology can run here: all of them, or the one that was asked for. */
  topologies: TopologyDiagnosis[];
}

export interface DoctorOptions {
  json?: boolean;
  /** Only this one, in detail. */
  topology?: string | undefined;
}

/**
 * Reports the capabilities of this machine and its engine. Exit code 3 if set-up is incomplete, or if no stack or not
 * the topology that was asked for can run here.
 */
export async function doctorCommand({ json = false, topology }: DoctorOptions = {}): Promise<CommandResult> {
  // An unknown name is refused before any trial begins.
  const wanted = await Promise.all((topology === undefined ? await listTopologies() : [topology]).map(loadTopology));
  const host = readHost();
  const leftMs = (): number => Math.max(0, Math.round(timeout('doctor') - performance.now()));
  const signal = deadlineIn(leftMs());
  const connecting = connectEngine(process.env, leftMs());
  const engine = await connecting.catch(() => null);
  const images = engine && (await within(findImages(engine, { targets: ['tools'] }), 'the Docker engine', leftMs()));
  const tried = engine && images?.missing.length === 0 ? { engine, images, signal } : null;
  const [machine, each, obstacle, capabilities] = await within(
    Promise.all([
      diagnose(host, stateDirectory(), connecting),
      diagnoseTopologies(wanted, { engine, tried }),
      stackObstacle(tried),
      capabilitiesOf(tried),
    ]),
    'the Docker engine',
    leftMs() + REMOVAL_MS / 4,
  );
  if (engine && signal.aborted) await within(removeTrials(engine), 'the removal', REMOVAL_MS).catch(() => undefined);
  const topologies = each.map((one) => withObstacle(one, obstacle));
  const leftovers = machine.leftovers.filter((resources) => !isInUse(resources));
  const found: Diagnosis = { ...machine, leftovers, ...capabilities, topologies };
  const isImpossible =
    obstacle !== null || (topology !== undefined && topologies.some(({ canRun }) => canRun !== 'yes'));
  const exitCode = found.ready && !isImpossible ? ExitCode.pass : ExitCode.environment;
  const text = () =>
    topology === undefined
      ? `${formatDiagnosis(found)}\n\n${formatVerdict(found, isImpossible)}`
      : formatTopologies(found);
  return { exitCode, stdout: json ? formatJson(found) : `${text()}\n` };
}

/** Formats a diagnosis as text: set-up, machine, engine, faults, topologies, leftovers. */
function formatDiagnosis(found: Diagnosis): string {
  return [
    ...section('Set-up', formatResults(found.steps).split('\n')),
    ...section('This machine', [`${found.host.system}, Node ${found.host.node}${found.host.isRoot ? ', root' : ''}`]),
    ...section('Engine', engineLines(found.engine)),
    ...section('Faults', faultLines(found)),
    ...section('Topologies', found.topologies.map(topologyLine)),
    ...section('Left over', orphanLines(found)),
  ]
    .join('\n')
    .trimEnd();
}

function formatVerdict({ ready, capabilities }: Diagnosis, isImpossible: boolean): string {
  if (!ready) return 'NOT READY: run `patroni-chaos setup`, or mend what is marked under "Set-up".';
  if (isImpossible) return 'NOT READY: no test cluster can run here. The reason is under "Topologies".';
  const hasAllFaults = Object.values(capabilities).every((answer) => answer === 'yes');
  const limit = hasAllFaults ? '' : ' A scenario is skipped if it needs a fault that is marked with ✗.';
  return `READY: test clusters can run here.${limit}`;
}

/** The signal that ends the wait for the trials. */
function deadlineIn(ms: number): AbortSignal {
  const deadline = new AbortController();
  const why = `no answer within ${timeout('doctor') / 1000} s; PATRONI_CHAOS_TIMEOUT_FACTOR makes doctor wait longer`;
  setTimeout(() => deadline.abort(new EnvironmentError(why)), ms).unref();
  setMaxListeners(0, deadline.signal);
  return deadline.signal;
}

function isInUse({ run }: RunResources): boolean {
  const owner = parseRunLabel(run);
  return owner !== null && ownerState(owner) === 'alive';
}

function isOfTrial(resources: RunResources): boolean {
  return parseRunLabel(resources.run)?.pid === process.pid && isInUse(resources);
}

async function removeTrials({ docker }: Engine): Promise<void> {
  await Promise.all((await listResources(docker)).filter(isOfTrial).map((run) => removeResources(docker, run)));
}

async function capabilitiesOf(tried: TriedEngine | null): Promise<Pick<Diagnosis, 'capabilities' | 'obstacles'>> {
  if (!tried) return { capabilities: Object.fromEntries(TRIALS.map(({ name }) => [name, 'unknown'])), obstacles: {} };
  const answers = [...(await tryAll(tried))];
  return {
    capabilities: Object.fromEntries(answers.map(([name, { answer }]) => [name, answer])),
    obstacles: Object.fromEntries(
      answers.flatMap(([name, one]) => (one.answer === 'yes' ? [] : [[name, one.obstacle]])),
    ),
  };
}

function faultLines({ capabilities, obstacles }: Diagnosis): string[] {
  return Object.entries(capabilities).map(
    ([name, answer]) => `${mark(answer, obstacles[name])} ${obstacles[name] ?? name}`,
  );
}

/** Each topology with all that it needs. */
function formatTopologies({ topologies }: Diagnosis): string {
  return topologies
    .flatMap((found) => section(`${found.name}: ${found.title}`, topologyDetails(found)))
    .join('\n')
    .trimEnd();
}

const CAN_RUN = { yes: 'can run here', no: 'cannot run here', unknown: 'whether it can run here' };

function topologyDetails({ canRun, missingImages, needs, ports, advice }: TopologyDiagnosis): string[] {
  const images =
    missingImages === null ? 'unknown' : missingImages.length === 0 ? 'there' : `missing: ${missingImages.join(', ')}`;
  const free = ports.map(({ number, isFree }) => `${number} ${isFree ? 'free' : 'taken'}`);
  return [
    `${mark(canRun, obstacleAmong(needs, canRun))} ${CAN_RUN[canRun]}`,
    `images: ${images}`,
    ...needs.map(({ name, answer, obstacle }) => `${mark(answer, obstacle)} ${name}`),
    ...(free.length === 0 ? [] : [`ports of \`up\`: ${free.join(', ')}`]),
    ...advice.map((text) => `→ ${text}`),
  ];
}

function topologyLine({ name, canRun, missingImages, needs }: TopologyDiagnosis): string {
  const obstacle = obstacleAmong(needs, canRun);
  if (obstacle !== undefined) return `${mark(canRun, obstacle)} ${name}: ${obstacle}`;
  const missing = missingImages ?? [];
  return `${mark(canRun)} ${name}${missing.length === 0 ? '' : `, builds ${missing.join(', ')} at its first run`}`;
}

function obstacleAmong(needs: TopologyDiagnosis['needs'], canRun: Capability): string | undefined {
  return needs.find(({ answer }) => answer === canRun)?.obstacle;
}

function section(title: string, lines: string[]): string[] {
  return [pc.bold(title), ...lines.map((line) => `  ${line}`), ''];
}

/** What is unknown without a reason of its own waits for set-up. */
function mark(answer: Capability, obstacle?: string): string {
  if (answer === 'unknown') return pc.yellow(obstacle === undefined ? '? unknown until set-up has run:' : '?');
  return answer === 'yes' ? pc.green('✓') : pc.red('✗');
}

function engineLines(engine: Diagnostics['engine']): string[] {
  if (!engine) return ['none'];
  const free = engine.freeBytes === null ? 'free space unknown' : `${gibibytes(engine.freeBytes)} free`;
  return [
    `${engine.product} ${engine.serverVersion}, API ${engine.apiVersion}, ${engine.architecture}, at ${engine.url} ` +
      `(${engine.source})`,
    `cgroup v${engine.cgroupVersion}, ${engine.storageDriver} in ${engine.rootDir}, ${free}`,
    `${engine.cores} cores, ${gibibytes(engine.memoryBytes)} memory`,
    ...(engine.sharesProc ? [] : ['it may be on another machine, so each run reads its load from a container there']),
  ];
}

function orphanLines({ engine, leftovers }: Diagnostics): string[] {
  if (!engine) return ['unknown'];
  if (leftovers.length === 0) return ['nothing'];
  const count = (list: string[], what: string) => `${list.length} ${what}${list.length === 1 ? '' : 's'}`;
  return leftovers.map(({ run, containers, networks, volumes }) =>
    [
      `run ${run}:`,
      count(containers, 'container') + ',',
      count(networks, 'network') + ',',
      count(volumes, 'volume'),
    ].join(' '),
  );
}

function gibibytes(bytes: number): string {
  return `${(bytes / 2 ** 30).toFixed(1)} GiB`;
}
