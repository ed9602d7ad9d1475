import { PassThrough, Readable } from 'node:stream';
import type { Cluster } from '../../cluster/components/cluster.js';
import { asChaosError, UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { parseSize } from '../../core/size.js';
import { timeout } from '../../core/timeouts.js';
import { readProgramText } from '../../core/user-text.js';
import { sleep, waitFor, type Seen } from '../../core/wait.js';
import { openOutput, type OutputStream } from '../../core/output.js';
import { parseScript } from '../../scenario/file/data.js';
import type { Background } from '../../cluster/topology/add-ons/data.js';
import { stamp, type RunState } from '../run-state.js';
import { requireDocker } from '../../infra/remote/docker.js';
import { startClientContainer, type ClientContainer } from './client-container.js';
import { scaleOf } from './load-data.js';
import { lineWriter } from '../../scenario/clients/output.js';
import { maskPrinted } from '../../cluster/components/patroni/mask-message.js';

/** pgbench ends with its input, so also when the harness is killed. Debian keeps it off the PATH. */
const PGBENCH = `for bin in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin; do PATH=$PATH:$bin; done
exec 3<&0; (cat <&3; kill $$) > /dev/null 2>&1 &
exec pgbench "$@"`;
const WEEK_SECONDS = 7 * 24 * 3600;
const LOOK_MS = 200;
/** Time for the rest of an error's lines, and the least pause between two starts. */
const AFTER_ERROR_MS = 500;

/**
 * Keeps pgbench running on the leader. pgbench never reconnects and has no timeouts, so it is started again wherever
 * the ledger's writes are acknowledged. It connects past the routes, and adds no attempts to an outage.
 */
export class BackgroundLoad {
  private readonly stopping = new AbortController();
  private readonly signal: AbortSignal;
  private running: Promise<void> = Promise.resolve();
  private hasBegun = false;

  constructor(
    private readonly run: RunState,
    private readonly settings: Background,
  ) {
    this.signal = AbortSignal.any([run.signal, this.stopping.signal]);
  }

  /** Returns once transactions end. An error of pgbench before the faults ends the run with `BACKGROUND_FAILED`. */
  async start(cluster: Cluster, leader: string): Promise<void> {
    const { options, cleanup, directory, crash } = this.run;
    const container = await startClientContainer(
      requireDocker(options.engine, 'a background load').docker,
      cluster,
      leader,
    );
    const log = openOutput(directory.file('logs/pgbench.log'), crash);
    cleanup.add('the background load', async () => {
      await this.stop();
      await log.close();
      await container.remove();
    });
    const command = await this.prepare(container, leader);
    this.running = this.keepRunning(container, command, log).catch((error: unknown) => {
      if (!this.signal.aborted) crash(asChaosError(error));
    });
    const look = (): Seen<null> => (this.hasBegun ? { done: true, value: null } : { done: false, saw: 'none' });
    const what = 'a transaction of the background load';
    await waitFor(look, { what, timeoutMs: timeout('dataPerGigabyte'), signal: this.signal });
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  /** Copies the user's scripts into the container; returns the command. */
  private async prepare(container: ClientContainer, node: string): Promise<string[]> {
    const { rate, clients, scripts } = this.settings;
    const { data } = this.run.options.scenario.stack;
    const options = ['--no-vacuum', '--progress=1', `--time=${WEEK_SECONDS}`, `--client=${clients}`];
    if (rate !== 'max') options.push(`--rate=${rate}`);
    const [bytes] = (data || []).flatMap((source) => parseSize(source) ?? []);
    if (bytes !== undefined) options.push(`--define=scale=${scaleOf(bytes)}`);
    for (const [index, { name, weight, isBuiltIn }] of scripts.map(parseScript).entries()) {
      options.push(isBuiltIn ? `--builtin=${name}${weight}` : `--file=script ${index}${weight}`);
      if (isBuiltIn) continue;
      const stdin = Readable.from([await readProgramText(name, 'a pgbench script')]);
      const limits = { signal: this.signal, timeoutMs: timeout('engineAnswer') };
      await container.run(node, ['tee', `script ${index}`], { stdin, ...limits });
    }
    return ['sh', '-c', PGBENCH, 'pgbench', ...options];
  }

  private async keepRunning(container: ClientContainer, command: string[], log: OutputStream): Promise<never> {
    const { clock, record, recorder } = this.run;
    for (;;) {
      const sinceMs = clock.now();
      let node: string | null;
      while ((node = this.writerSince(sinceMs)) === null) await sleep(LOOK_MS, this.signal);
      const ended = await this.runOn(node, container, command, log);
      record({ kind: 'background', ...stamp(this.run, 'pgbench'), node, ended });
      if (!recorder.events.some((event) => event.kind === 'phase' && event.phase === 'faults'))
        throw new UsageError(`the background load failed: ${ended}`, { code: 'BACKGROUND_FAILED' });
      await sleep(AFTER_ERROR_MS, this.signal);
    }
  }

  /** The last holder of the leader key, if it has acknowledged a write since then. */
  private writerSince(ms: number): string | null {
    const { lastWrite, lastLeader } = this.run.view;
    return lastWrite && lastWrite.t > ms && lastWrite.node === lastLeader ? lastLeader : null;
  }

  /** Runs one pgbench until it loses a client, or another node takes the writes; returns why it ended. */
  private async runOn(node: string, container: ClientContainer, command: string[], log: OutputStream): Promise<string> {
    const stdin = new PassThrough();
    let output = '';
    let errorMs = Infinity;
    const hasMoved = (): boolean => (this.writerSince(0) ?? node) !== node;
    const lines = lineWriter((line) => log.write(`${maskPrinted(line)}\n`));
    const onOutput = (text: string, from: string): void => {
      lines.write(text);
      if (from !== 'stderr') return;
      for (const [, rate] of text.matchAll(/ s, ([\d.]+) tps/g)) {
        this.hasBegun ||= Number(rate) > 0;
        this.run.record({ kind: 'background', ...stamp(this.run, 'pgbench'), node, perSecond: Number(rate) });
      }
      if (/\b(?:error|fatal): |not found/.test(text)) errorMs = Math.min(errorMs, performance.now());
      if (errorMs !== Infinity && output.length < 2000) output += text;
    };
    const timer = setInterval(() => {
      if (hasMoved() || performance.now() > errorMs + AFTER_ERROR_MS) stdin.end();
    }, LOOK_MS);
    const { exitCode } = await container
      .run(node, command, { stdin, onOutput, signal: this.signal })
      .finally(() => clearInterval(timer));
    if (lines.rest() !== '') lines.write('\n');
    return firstError(output, this.settings.scripts) ?? (hasMoved() ? 'the leader changed' : `exit code ${exitCode}`);
  }
}

/** The first error in pgbench's output, with the user's names for the scripts; null if there is none. */
function firstError(output: string, scripts: readonly string[]): string | null {
  const line = /(?<=\b(?:error|fatal): ).*|pgbench: not found/.exec(output)?.[0];
  const nameOf = (_: string, index: string): string => shownPath(parseScript(scripts[Number(index)] ?? '').name);
  return line?.replace(/\bscript (\d+)/, nameOf) ?? null;
}
