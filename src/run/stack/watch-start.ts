import type Docker from 'dockerode';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { isLeader, isStreaming, patroniStatus } from '../../cluster/components/patroni/client.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { EnvironmentError, type ChaosError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import type { ClusterProblem } from '../../history/no-cluster.js';
import { lastLogLines, readStampedLog } from '../../infra/docker/container-log.js';
import { runCommand } from '../../infra/docker/exec.js';
import { findRemovedNode } from '../../infra/docker/removed.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { NoClusterError } from '../../targets/stack/no-cluster.js';
import { wordsOf } from '../../cluster/topology/programs/refusals.js';
import {
  chooseReason,
  findNamedParameter,
  listLastingErrors,
  mayBeOfEnvironment,
  predictPatienceMs,
  readStartErrors,
  type StartError,
} from './start-errors.js';

const LOOK_EVERY_MS = 2000;
const LOG_LINES = 4000;
/** A program may log its shutdown after the error that has caused it. */
const LAST_LINES = 12;
/** A twin's own checks look every second, and know the user's line of a program that has ended. They go first. */
const LOOKS_AT_ENDED_CONTAINER = 3;

interface Starting {
  docker: Docker;
  cluster: Omit<Cluster, 'versions'>;
  settings: StackSettings;
  /** The bring-up is over. Its errors no longer count, and a container may be stopped on purpose. */
  wasHealthy?: boolean;
}

/**
 * Resolves with the error of a cluster that will not become healthy: a container has ended, or a node that neither
 * leads nor streams keeps failing in the same way. Slowness is no such evidence.
 * @throws the reason of the signal, which ends the watch.
 */
export async function awaitFailedStart(starting: Starting, signal: AbortSignal): Promise<ChaosError> {
  const watch = new StartWatch(starting);
  for (;;) {
    await sleep(LOOK_EVERY_MS, signal);
    // A look that the engine does not answer is followed by the next.
    const failure = await watch.look().catch(() => undefined);
    signal.throwIfAborted();
    if (failure) return failure;
  }
}

class StartWatch {
  private readonly endedLooks = new Map<StackNode, number>();
  /** The nodes that led or streamed at the last look. */
  private healthy: StackNode[];
  /** By node: the time of the last line that it logged before it stopped being healthy. */
  private readonly healthyUntilMs = new Map<StackNode, number>();
  /** By node: since when its Patroni, which has exited, has not answered. On our own clock. */
  private readonly silentSinceMs = new Map<StackNode, number>();
  /** By node: the first error of its log, of which a lasting one may be only the consequence. */
  private readonly firstErrors = new Map<StackNode, StartError | undefined>();

  constructor(private readonly starting: Starting) {
    this.healthy = starting.wasHealthy ? patroniNodes(starting.cluster) : [];
  }

  async look(): Promise<ChaosError | undefined> {
    const removal = await findRemovedNode(this.starting.docker, this.starting.cluster.nodes);
    if (removal) return removal;
    if (this.starting.wasHealthy) return this.findFailingNodes();
    const ended = await Promise.all(this.starting.cluster.nodes.map((node) => this.findEndedContainer(node)));
    return ended.find(Boolean) ?? this.findFailingNodes();
  }

  private async findEndedContainer(node: StackNode): Promise<ChaosError | undefined> {
    const { docker } = this.starting;
    const { State } = await docker.getContainer(containerIdOf(node)).inspect();
    const looks = State.Status === 'exited' ? (this.endedLooks.get(node) ?? 0) + 1 : 0;
    this.endedLooks.set(node, looks);
    if (looks < LOOKS_AT_ENDED_CONTAINER) return undefined;
    const lines = await lastLogLines(docker, containerIdOf(node), LAST_LINES);
    const line = lines.findLast((one) => /error|fatal|alert|panic/i.test(one)) ?? lines.at(-1);
    const quote = line === undefined ? '' : `, after it logged “${wordsOf(line)}”`;
    return new EnvironmentError(`${node.name} exited with code ${State.ExitCode}${quote}`, { code: 'START_FAILED' });
  }

  private async findFailingNodes(): Promise<ChaosError | undefined> {
    const nodes = patroniNodes(this.starting.cluster);
    const statuses = await Promise.all(nodes.map((node) => patroniStatus(node, timeout('attempt')).catch(() => null)));
    const members = nodes.map((node, index) => ({ node, status: statuses[index] }));
    const unhealthy = members.filter(
      ({ node, status }) => !status || !(isLeader(status) || isStreaming(node.name, status, ...statuses)),
    );
    const looks = await Promise.all(
      unhealthy.map(async (member) => ({ ...member, reason: await this.findReason(member.node, !member.status) })),
    );
    this.healthy = nodes.filter((node) => !unhealthy.some((member) => member.node === node));
    // A base backup that is under way holds WAL senders, for which another node may be waiting.
    if (looks.some(({ status, reason }) => !reason && status?.state === 'creating replica')) return undefined;
    const problems = looks.flatMap(({ node, reason }) => (reason ? [this.describeProblem(node, reason)] : []));
    if (problems.length === 0) return undefined;
    const primaries = members.flatMap(({ node, status }) => (status && isLeader(status) ? [node.name] : []));
    return this.assignBlame(primaries, problems);
  }

  /** The error that keeps this node from becoming healthy, once that is certain. */
  private async findReason(node: StackNode, isSilent: boolean): Promise<StartError | undefined> {
    const { docker, settings } = this.starting;
    const lines = await readStampedLog(docker, containerIdOf(node), LOG_LINES);
    if (this.healthy.includes(node)) this.healthyUntilMs.set(node, lines.at(-1)?.wallMs ?? 0);
    const recent = lines.filter(({ wallMs }) => wallMs > (this.healthyUntilMs.get(node) ?? 0));
    const errors = readStartErrors(recent);
    this.firstErrors.set(
      node,
      readStartErrors(lines).find(({ tag }) => tag !== 'slot-missing'),
    );
    const loopWaitMs = settings.loopWait * 1000;
    const reason = chooseReason(errors.filter(({ tag }) => tag !== 'slot-missing'));
    if (!reason || !(await this.hasPatroniFailed(node))) return chooseReason(listLastingErrors(errors, loopWaitMs));
    if (reason.program !== 'patroni') return reason;
    // A unit without a restart leaves Patroni down, so its error never repeats.
    if (!isSilent || !this.silentSinceMs.has(node)) this.silentSinceMs.set(node, performance.now());
    const staysDown = performance.now() - (this.silentSinceMs.get(node) ?? 0) >= predictPatienceMs(loopWaitMs);
    return staysDown ? reason : chooseReason(listLastingErrors(errors, loopWaitMs));
  }

  /** Whether Patroni has exited with an error, as it does after a failed bootstrap. Its supervisor keeps a tally. */
  private async hasPatroniFailed(node: StackNode): Promise<boolean> {
    const tally = await runCommand(this.starting.docker, containerIdOf(node), ['s6-svdt', '/run/service/patroni']);
    return /exitcode [1-9]/.test(tally.stdout);
  }

  private describeProblem(node: StackNode, { message, firstMs }: StartError): ClusterProblem {
    const { name } = node;
    const first = this.firstErrors.get(node);
    const isEarlier = first?.program === 'postgresql' && first.firstMs < firstMs && first.message !== message;
    const parameter = findNamedParameter(message, name, this.starting.settings.passThrough);
    const text = `${name} neither leads nor streams${isEarlier ? ` (its first error was “${first.message}”)` : ''}`;
    return { node: name, text, logLine: message, ...(parameter !== undefined && { parameter }) };
  }

  /** Our own stack is known to start, so a lasting error comes from what the user has changed, or from the machine. */
  private assignBlame(primaries: string[], problems: ClusterProblem[]): ChaosError {
    const { cluster, settings } = this.starting;
    const isTwin = cluster.topology.twin !== undefined;
    const ofEnvironment = problems.find(({ logLine = '' }) => mayBeOfEnvironment(logLine, isTwin));
    if (!ofEnvironment && (isTwin || settings.passThrough)) return new NoClusterError({ primaries, problems });
    const { text, logLine } = ofEnvironment ?? problems[0] ?? {};
    const hint = 'The test cluster or this machine may lack something that your own hosts have.';
    return new EnvironmentError(`${text}: “${logLine}”`, { code: 'START_FAILED', ...(ofEnvironment && { hint }) });
  }
}
