import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Clock, ClockOffset } from '../../core/clock.js';
import { messageOf } from '../../core/errors.js';
import { sleep } from '../../core/wait.js';
import { openOutput, type OutputStream } from '../../core/output.js';
import type { NewEvent, RecordEvent } from '../../history/events.js';
import { formatStamp } from '../../infra/docker/container-log.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Observer } from '../../cluster/components/observer.js';
import type { LogSource } from '../../cluster/components/log-source.js';
import { followLog, readerOf } from '../../targets/inspect/logs/follow.js';
import { type LogLine, type Remote, type RemoteOf } from '../../infra/remote/remote.js';
import { tagOf } from './log-tags.js';
import { LogMask } from './mask-log.js';
import { readRecoveryLine } from '../../history/data.js';
import { outputLogOf } from '../../targets/inspect/logs/sources.js';
import { ErrorRecorder } from './error-recorder.js';
import { MessageRecorder } from './message-recorder.js';
import type { StatementErrorRecorder } from './statement-errors.js';

/** Minimum interval between recorded lines with the same repeating tag. An outage of the DCS logs hundreds of them. */
const SAME_TAG_EVERY_MS = 1000;
/** Attempts to follow a log. An engine may not return it at once. */
const FOLLOW_ATTEMPTS = 5;
const FOLLOW_AGAIN_MS = 300;
const RECENT_LINES = 1000;
/** A log that has given no line for this long is asked for an earlier one. */
const QUIET_MS = 1000;

export interface LogOptions {
  remoteOf: RemoteOf;
  node: StackNode;
  /** Where the file with all lines goes. */
  logsDir: string;
  clock: Clock;
  record: RecordEvent;
  /** The event that a line of this node's own program is, besides the tags that all programs share. */
  readLine: (line: string) => LoggedChange | null;
  /** Gets each line of a database node, in a run with a service. */
  statementErrors?: StatementErrorRecorder | undefined;
}

/** A change that a log tells, of a server or of the place of a moving address; the observer knows when. */
type LoggedChange =
  | Omit<Extract<NewEvent, { kind: 'proxy-server' }>, 't' | 'unc' | 'src'>
  | Omit<Extract<NewEvent, { kind: 'vip' }>, 't' | 'unc' | 'src'>;

/**
 * Follows the log of one node. Every line goes to a file, and relevant lines become events with their own time
 * stamp. A log stream ends with its node; `restarted` continues after the last line read.
 */
export class LogObserver implements Observer {
  private readonly file: OutputStream;
  private isClosed = false;
  private readonly over = new AbortController();
  private reading: Promise<void> = Promise.resolve();
  private following: Promise<void> = Promise.resolve();
  private willFollowAgain = false;
  private lastWallMs: number | null = null;
  /** Start and reason of a gap: the log was lost and could not be followed again. */
  private lost: { fromMs: number; reason: string } | null = null;
  private ofSources: Promise<unknown> | undefined;
  /** As `lost`, for each of the node's logs on its host. */
  private readonly broken = new Map<LogSource, { fromMs: number; reason: string }>();
  /** The latest lines, and where each came from. A container may also print what it writes to a file. */
  private readonly recent = new Map<string, LogSource | undefined>();
  private hasLines = false;
  /** Whether the node's output has a line from before the run. It can then be read, and is only quiet. */
  private hasEarlierLine = false;
  private lookingBack: Promise<void> | undefined;
  private readonly lastTagged = new Map<string, number>();
  private readonly errors: ErrorRecorder;
  private readonly messages: MessageRecorder;
  private readonly titles = new Map<LogSource | undefined, string>();
  private readonly masks = new Map<LogSource | undefined, LogMask>();
  private writtenLines = 0;

  constructor(private readonly options: LogOptions) {
    const { node, logsDir, clock } = options;
    this.errors = new ErrorRecorder(options.record);
    this.messages = new MessageRecorder(options.record, { isDatabase: node.role === 'patroni' });
    this.file = openOutput(join(logsDir, `${node.name}.log`), (error) =>
      this.gap(clock.now(), `cannot write the log file: ${messageOf(error)}`),
    );
  }

  private get stopped(): boolean {
    return this.over.signal.aborted;
  }

  async follow(): Promise<void> {
    const { remoteOf, node, clock } = this.options;
    const remote = remoteOf(node.ref);
    const nodeClock = await remote.clock();
    this.ofSources ??= Promise.all((node.logs ?? []).map((source) => this.followSource(source, nodeClock)));
    const output = outputLogOf(node, remote);
    if (!output) {
      if (!node.logs?.length && node.role === 'patroni') this.blindSince('it logs to neither the journal nor a file');
      return;
    }
    // A shared stack may have served earlier runs. Their lines are skipped.
    const lines = await output(this.lastWallMs ?? clock.toWall(0) + nodeClock.offset, this.over.signal);
    this.lost = null;
    this.lookingBack ??= this.lookBack(output).catch(() => undefined);
    const read = async (): Promise<void> => {
      for await (const line of lines) {
        this.lastWallMs = Math.max(line.wallMs, this.lastWallMs ?? 0);
        this.line(line, nodeClock);
      }
    };
    this.reading = read().catch((error: unknown) => this.blindSince(messageOf(error)));
  }

  private async lookBack(output: NonNullable<Remote['logs']>): Promise<void> {
    await sleep(QUIET_MS, this.over.signal);
    if (this.hasLines) return;
    const lines = (await output(0, this.over.signal))[Symbol.asyncIterator]();
    this.hasEarlierLine = (await lines.next()).done !== true;
    await lines.return?.();
  }

  private followSource(source: LogSource, nodeClock: ClockOffset): Promise<void> {
    const { remoteOf, node, clock } = this.options;
    this.titles.set(source, readerOf(source, { sinceWallMs: 0, hostNow: () => 0 }).title);
    return followLog(remoteOf(node.ref), source, {
      sinceWallMs: clock.toWall(0) + nodeClock.offset,
      hostNow: () => clock.toWall(clock.now()) + nodeClock.offset,
      signal: this.over.signal,
      onLine: (line) => this.line(line, nodeClock, source),
      onBreak: (reason) => {
        if (reason === null) this.broken.delete(source);
        else this.broken.set(source, { fromMs: this.broken.get(source)?.fromMs ?? clock.now(), reason });
      },
    });
  }

  /** Continues in a new stream, from the last line read, once the present one has ended. */
  restarted(): Promise<void> {
    if (this.willFollowAgain) return this.following;
    this.willFollowAgain = true;
    this.following = this.following.then(() => this.followAgain());
    return this.following;
  }

  private async followAgain(): Promise<void> {
    await this.reading;
    this.willFollowAgain = false;
    for (let attempt = 0; attempt < FOLLOW_ATTEMPTS && !this.stopped; attempt++) {
      try {
        await this.follow();
        return;
      } catch (error) {
        this.blindSince(messageOf(error));
        await sleep(FOLLOW_AGAIN_MS);
      }
    }
  }

  async stop(): Promise<void> {
    if (this.lost) this.gap(this.lost.fromMs, this.lost.reason);
    for (const { fromMs, reason } of this.broken.values()) this.gap(fromMs, reason);
    if (!this.hasLines && !this.lost && this.broken.size === 0) this.reportEmpty();
    this.over.abort();
    await Promise.all([this.reading, this.ofSources, this.lookingBack]);
    this.errors.flush();
    this.messages.flush();
    this.reportNoDecisions();
    this.isClosed = true;
    await this.file.close();
  }

  /**
   * A DCS or a proxy is often quiet throughout a run, and Patroni is if its log level says so. So the run counts as blind
   * only for a Patroni whose log is not known to be readable. Any other gap has no length.
   */
  private reportEmpty(): void {
    const { node, clock } = this.options;
    const isReadable = this.hasEarlierLine || Boolean(node.logs?.length);
    const isPatroni = node.role === 'patroni';
    if (!isPatroni && (isReadable || this.lookingBack === undefined)) return;
    this.gap(isPatroni && !isReadable ? 0 : clock.now(), `no line of the log of ${node.name} was read`);
  }

  private reportNoDecisions(): void {
    const { node, clock, record } = this.options;
    if (node.role !== 'patroni' || this.messages.hasDecisions) return;
    record({ kind: 'no-decisions', t: clock.now(), unc: 0, src: 'logs', node: node.name });
  }

  private line({ wallMs, uncMs = 0, text: coloured }: LogLine, { offset, unc }: ClockOffset, source?: LogSource): void {
    const raw = stripVTControlCharacters(coloured);
    this.hasLines = true;
    if (this.isClosed || this.isCopy(raw, source)) return;
    const text = this.findMask(source).maskLine(raw);
    this.file.write(`${formatStamp(wallMs)} ${text}\n`);
    const { clock, node, record, readLine } = this.options;
    const { name } = node;
    const at = { t: clock.fromWall(wallMs - offset), unc: unc + uncMs, src: `log:${name}` };
    const { t } = at;
    const title = this.titles.get(source);
    const place = { node: name, lineNumber: this.writtenLines + 1, ...(title !== undefined && { source: title }) };
    this.writtenLines += text.split('\n').length;
    this.messages.read(text, { ...at, ...place });
    if (node.role === 'patroni') {
      this.errors.read(text, { ...at, ...place });
      // Only the statement tells whose error it is.
      this.options.statementErrors?.read(raw, { ...at, ...place });
    }
    // A change has only names and states, which no secret may blank out.
    const change = readLine(raw);
    if (change) record({ ...change, ...at });
    if (readRecoveryLine(text)) record({ kind: 'recovery-log', ...at, node: name, line: text });
    const tag = tagOf(text);
    if (!tag) return;
    if (t - (this.lastTagged.get(tag) ?? Number.NEGATIVE_INFINITY) < SAME_TAG_EVERY_MS && REPEATING.has(tag)) return;
    this.lastTagged.set(tag, t);
    record({ kind: 'log', ...at, node: name, tag, line: text });
  }

  private findMask(source: LogSource | undefined): LogMask {
    return this.masks.getOrInsertComputed(source, () => new LogMask(this.options.node.role === 'patroni'));
  }

  private isCopy(text: string, source: LogSource | undefined): boolean {
    if (!this.options.node.logs?.length) return false;
    if (this.recent.has(text) && this.recent.get(text) !== source) return true;
    this.recent.set(text, source);
    const [oldest = ''] = this.recent.keys();
    if (this.recent.size > RECENT_LINES) this.recent.delete(oldest);
    return false;
  }

  private blindSince(reason: string): void {
    this.lost ??= { fromMs: this.options.clock.now(), reason };
  }

  private gap(fromMs: number, reason: string): void {
    if (this.stopped) return;
    const { clock, node, record } = this.options;
    const base = { kind: 'gap' as const, t: clock.now(), unc: 0, src: 'logs', observer: 'logs' };
    record({ ...base, node: node.name, fromMs, reason, ...(!this.hasLines && { isEmptyLog: true }) });
  }
}

const REPEATING = new Set<string>([
  'dcs-error',
  'failsafe',
  'following',
  'lock-lost',
  'timeline-forked',
  'wal-removed',
  'wal-ahead',
  'slot-missing',
  'login-refused',
  'data-damaged',
]);
