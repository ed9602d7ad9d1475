import type Docker from 'dockerode';
import { finished } from 'node:stream/promises';
import type { Cleanup } from '../../core/cleanup.js';
import type { Clock, ClockOrigin } from '../../core/clock.js';
import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { forceRemove } from '../../infra/docker/force-remove.js';
import { CLIENT_ROLE, PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL } from '../../infra/docker/labels.js';
import { packDependency } from '../../infra/images/installed-package.js';
import { isRemoved } from '../../infra/docker/removed.js';
import type { Access } from './access.js';
import { lineWriter } from './output.js';
import { ProtocolReader, type Connect, type Request } from './protocol.js';
import { exposePorts } from '../../infra/docker/isolation.js';
import { maskOutput, rememberSecret } from '../../core/secrets/mask.js';

export interface ContainerPlan extends Access {
  image: string;
  command?: string | string[] | undefined;
  npmPackage?: string | undefined;
  runId: string;
  ports?: Docker.PortMap;
}

export interface ClientListener {
  onRequest: (request: Request) => void;
  onConnect?: (attempt: Connect) => void;
  /** Called at most once, when the client ends unasked or breaks the protocol. */
  onProblem: (problem: string, lastLines: string[]) => void;
  /** Called instead, if something else has removed its container. */
  onRemoved: () => void;
}

const LAST_LINES = 10;
const LOG_LINES = 2000;
const SHOWN_CHARACTERS = 300;
/** From SIGTERM to SIGKILL. The libpq client waits 5 s for its last answers. */
const GRACE_S = 6;

/** A client in a container of its own, and what it has printed. */
export class ClientContainer {
  /** Of both outputs. */
  readonly lastLines: string[] = [];
  /** The end of its standard error. */
  readonly log: string[] = [];
  private readonly reader: ProtocolReader;
  private running: { container: Docker.Container; ended: Promise<void> } | null = null;
  private lineNumber = 0;
  private isBroken = false;
  private isAsked = false;

  constructor(
    private readonly run: { clock: Clock; origin: ClockOrigin; cleanup: Cleanup },
    private readonly listener: ClientListener,
  ) {
    this.reader = new ProtocolReader(Number(run.origin.monotonicNs), listener.onConnect);
  }

  get hello(): ProtocolReader['hello'] {
    return this.reader.hello;
  }

  listUnanswered(): Request[] {
    return this.reader.unanswered(this.run.clock.now());
  }

  /** The run's clean-up removes the container. A command that cannot be started is a problem of the client. */
  async start(docker: Docker, plan: ContainerPlan): Promise<void> {
    const container = await docker.createContainer(createOptionsOf(plan));
    this.run.cleanup.add('a client', async () => {
      this.isAsked = true;
      await within(forceRemove(container), 'the removal of a client', timeout('tearDown'));
    });
    if (plan.npmPackage) await container.putArchive(await packDependency(plan.npmPackage), { path: '/opt/client' });
    const stream = await container.attach({ stream: true, stdout: true, stderr: true });
    rememberSecret(plan.environment['PGPASSWORD'] ?? '');
    const stdout = lineWriter((line) => this.read(line));
    const stderr = lineWriter((line) => keep(this.log, this.remember(line), LOG_LINES));
    docker.modem.demuxStream(stream, stdout, stderr);
    const closed = finished(stream).catch(() => undefined);
    await container.start().catch((error: unknown) => this.complain(`did not start: ${messageOf(error)}`));
    const ended = closed.then(async () => {
      if (this.isAsked) return;
      for (const { rest } of [stdout, stderr]) this.remember(rest());
      const exit = await describeExit(container);
      if (await isRemoved(container)) this.reportRemoval();
      else this.complain(exit);
    });
    this.running = { container, ended };
  }

  /** Ends it, and reports the requests that got no answer. */
  async stop(): Promise<void> {
    if (!this.running || this.isAsked) return;
    this.isAsked = true;
    const { container, ended } = this.running;
    // The engine refuses to stop one that has ended. Any other failure shows as output that does not end.
    const stopped = container.stop({ t: GRACE_S }).catch(() => undefined);
    await within(Promise.all([stopped, ended]), 'the end of a client', timeout('engineAnswer'));
    if (this.isBroken) return;
    for (const request of this.listUnanswered()) this.listener.onRequest(request);
    for (const attempt of this.reader.unconnected(this.run.clock.now())) this.listener.onConnect?.(attempt);
  }

  private read(line: string): void {
    if (this.isBroken) return;
    this.lineNumber += 1;
    this.remember(line);
    let request: Request | null;
    try {
      request = this.reader.read(line, this.run.clock.now());
    } catch (error) {
      this.complain(`broke the protocol in line ${this.lineNumber} (${messageOf(error)})`);
      return;
    }
    if (request?.answer?.type === 'error') request.answer.message &&= maskOutput(request.answer.message);
    if (request) this.listener.onRequest(request);
  }

  private remember(line: string): string {
    const shown = maskOutput(line).slice(0, SHOWN_CHARACTERS);
    if (shown.trim() !== '') keep(this.lastLines, shown, LAST_LINES);
    return shown;
  }

  private reportRemoval(): void {
    // The clean-up may have begun meanwhile.
    if (!this.isAsked) this.listener.onRemoved();
  }

  private complain(problem: string): void {
    if (this.isBroken) return;
    this.isBroken = true;
    this.listener.onProblem(problem, [...this.lastLines]);
    // A flood of output would disturb the rest of the run.
    this.running?.container.kill().catch(() => undefined);
  }
}

export function createOptionsOf({
  image,
  command,
  environment,
  network,
  runId,
  ports,
}: ContainerPlan): Docker.ContainerCreateOptions {
  return {
    Image: image,
    ...(command ? { Entrypoint: typeof command === 'string' ? ['sh', '-c', command] : command } : {}),
    Env: Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    Labels: { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runId, [ROLE_LABEL]: CLIENT_ROLE },
    ...exposePorts(ports),
    // As process 1, a program would ignore SIGTERM.
    HostConfig: { NetworkMode: network, Init: true, PortBindings: ports, LogConfig: { Type: 'none', Config: {} } },
  };
}

export function describeExit(container: Docker.Container): Promise<string> {
  return within(container.wait() as Promise<{ StatusCode: number }>, 'a client', timeout('answer')).then(
    ({ StatusCode }) => `ended with exit code ${StatusCode}`,
    () => 'closed its output',
  );
}

function keep(lines: string[], line: string, most: number): void {
  if (lines.push(line) > most) lines.shift();
}
