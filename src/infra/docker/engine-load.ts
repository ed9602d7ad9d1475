import { existsSync } from 'node:fs';
import { hostname, release } from 'node:os';
import { createInterface } from 'node:readline';
import { PassThrough, Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type Docker from 'dockerode';
import { machineCounters, pressureBetween, type Pressure, type PressureCounters } from '../../core/pressure.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import type { Engine } from './engine.js';
import { withContainer } from './helper-container.js';
import { newRunOwner, runLabelOf } from './labels.js';

/**
 * Prints `path:line`, and an empty line after each reading. These files have no namespace, so a container sees those
 * of the engine's machine. Twice a second, so that each period of a second has a new reading.
 */
const PRINT_COUNTERS = `while :; do
  grep -sHE '^(cpu|procs_running|some|[0-9])' /proc/uptime /proc/stat /proc/pressure/cpu /proc/pressure/io
  echo; sleep 0.5
done`;

/**
 * Whether our own /proc shows the load of the engine's machine. A local socket proves nothing: it may lead to a virtual
 * machine or through a tunnel, even to the same release of the kernel.
 */
export function sharesProc({ isLocal, kernel, name }: Pick<Engine, 'isLocal' | 'kernel' | 'name'>): boolean {
  return isLocal && kernel === release() && name === hostname() && existsSync('/proc/stat');
}

/** Measures the pressure on the engine's machine from a helper container, until it is stopped. */
export class EngineLoadMeter {
  private readonly stopping = new AbortController();
  private readonly ended: Promise<void>;
  private before: PressureCounters | undefined;
  private latest: PressureCounters | undefined;

  constructor(docker: Docker, image: string) {
    const helper = { image, runId: runLabelOf(newRunOwner(false)) };
    this.ended = withContainer(docker, helper, ['sh', '-c', PRINT_COUNTERS], (container) => this.follow(container))
      // The run goes on without it, and records the load as unknown.
      .catch(() => undefined);
  }

  /** The pressure since the last call; null if no reading has come since, as from an engine that is starved. */
  next(): Pressure | null {
    const { before, latest } = this;
    this.before = latest;
    const pressure = before && latest && pressureBetween(before, latest);
    return pressure?.idleShare === undefined ? null : pressure;
  }

  /** Removes the container. @throws EnvironmentError `TIMEOUT` if the engine hangs. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await within(this.ended, 'the removal of a helper container', timeout('tearDown'));
  }

  private async follow(container: Docker.Container): Promise<void> {
    const log = await container.logs({ follow: true, stdout: true });
    if (!(log instanceof Readable)) return;
    const text = new PassThrough();
    (container.modem as Docker['modem']).demuxStream(log, text, text);
    let files = new Map<string, string>();
    createInterface({ input: text }).on('line', (line) => {
      const [, path, content] = /^\/([^:]+):(.*)$/.exec(line) ?? [];
      if (path !== undefined) return void files.set(path, `${files.get(path) ?? ''}${content}\n`);
      // By the engine's own clock, since readings may arrive late and in bursts.
      const atMs = Number.parseFloat(files.get('proc/uptime') ?? '') * 1000;
      this.latest = { atMs, ...machineCounters((name) => files.get(name) ?? null) };
      this.before ??= this.latest;
      files = new Map();
    });
    await finished(log, { signal: this.stopping.signal }).finally(() => log.destroy());
  }
}
