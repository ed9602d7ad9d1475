import type Docker from 'dockerode';
import { createInterface, type Interface } from 'node:readline';
import { PassThrough, Readable, Writable } from 'node:stream';

interface StampedLine {
  wallMs: number;
  text: string;
}

/** The last lines of a container's log, without the engine's frame headers; empty when there is no log. */
export async function lastLogLines(docker: Docker, containerId: string, count: number): Promise<string[]> {
  const raw = await docker.getContainer(containerId).logs({ stdout: true, stderr: true, tail: count });
  return demultiplex(raw).split('\n').filter(Boolean);
}

/** The lines of a container's log with the engine's time of each; all of them without `count`. */
export async function readStampedLog(docker: Docker, containerId: string, count?: number): Promise<StampedLine[]> {
  const options = { stdout: true, stderr: true, timestamps: true, ...(count !== undefined && { tail: count }) };
  const raw = await docker.getContainer(containerId).logs({ ...options, follow: false });
  return parseStampedLines(demultiplex(raw));
}

/** The lines of a log that has the engine's time before each. */
export function parseStampedLines(log: string): StampedLine[] {
  return log
    .split('\n')
    .filter((line) => STAMP.test(line))
    .map((line) => ({ wallMs: wallMsOf(line), text: line.replace(STAMP, '').slice(1) }));
}

/** Strips the 8-byte frame headers of an attached stream without a TTY (Docker API, "Stream format"). */
export function demultiplex(raw: Buffer): string {
  let text = '';
  for (let at = 0; at + 8 <= raw.length;) {
    const length = raw.readUInt32BE(at + 4);
    text += raw.toString('utf8', at + 8, at + 8 + length);
    at += 8 + length;
  }
  return text;
}

/** RFC 3339. Podman writes the time zone of its service, and its older releases write no fraction. */
const STAMP = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d)/;
const LONGEST_STAMP = 40;

/**
 * The engine's timestamp at the start of a log line, `2026-01-01T00:00:00.123456789Z`, in ms since the epoch. Keeps the
 * microseconds.
 */
export function wallMsOf(line: string): number {
  const [, whole = '', fraction = '0', zone = ''] = STAMP.exec(line) ?? [];
  return Date.parse(whole + zone) + Number(`0.${fraction}`) * 1000;
}

/**
 * When a line was logged. A stamp of whole seconds only names the second. The line was then logged between its start and
 * the line's arrival, which counts as its time, so that it never seems to precede its cause.
 */
export function loggedAt(line: string, arrivalWallMs: number): { wallMs: number; uncMs?: number } {
  const stamped = wallMsOf(line);
  if (STAMP.exec(line)?.[2] !== undefined) return { wallMs: stamped };
  const uncMs = Math.min(Math.max(arrivalWallMs - stamped, 0), 999);
  return { wallMs: stamped + uncMs, uncMs };
}

/** The reverse of `wallMsOf`. */
export function formatStamp(wallMs: number): string {
  const micros = Math.round(wallMs * 1000);
  return new Date(Math.floor(micros / 1000))
    .toISOString()
    .replace('Z', `${String(micros % 1000).padStart(3, '0')}000Z`);
}

interface FollowedLog {
  /** Each line starts with the engine's timestamp. The lines end with the container, or with `stop`. */
  lines: Interface;
  stop: () => void;
}

/**
 * Follows the log of a container. `since` is in whole seconds since the epoch. `broken`
 * is called with the error when the stream breaks.
 */
export async function followLog(
  docker: Docker,
  containerId: string,
  from: { since: number },
  broken: (error: Error) => void = () => undefined,
): Promise<FollowedLog> {
  const options = { follow: true, stdout: true, stderr: true, timestamps: true } as const;
  const framed = asReadable(await docker.getContainer(containerId).logs({ ...options, ...from }));
  const text = new PassThrough();
  const [stdout, stderr] = [new WholeLines(text), new WholeLines(text)];
  docker.modem.demuxStream(framed, stdout, stderr);
  const end = () => {
    stdout.flush();
    stderr.flush();
    text.end();
  };
  framed.on('error', broken).on('error', end).on('end', end).on('close', end);
  return { lines: createInterface({ input: text, crlfDelay: Infinity }), stop: () => framed.destroy() };
}

/**
 * Takes the frames of one output, and passes on whole lines. A line comes in several frames, each with a stamp, if it is
 * long or if Podman has read it in parts. Frames of the other output may come in between.
 */
class WholeLines extends Writable {
  private rest = Buffer.alloc(0);

  constructor(private readonly to: Writable) {
    super();
  }

  override _write(frame: Buffer, _encoding: string, done: () => void): void {
    const stamp = this.rest.length > 0 ? STAMP.exec(frame.toString('latin1', 0, LONGEST_STAMP)) : null;
    const bytes = Buffer.concat([this.rest, frame.subarray(stamp ? stamp[0].length + 1 : 0)]);
    const whole = bytes.lastIndexOf('\n') + 1;
    this.rest = bytes.subarray(whole);
    if (whole > 0 && !this.to.writableEnded) this.to.write(bytes.subarray(0, whole));
    done();
  }

  /** Passes on a last line that has no end. */
  flush(): void {
    if (this.rest.length > 0) this.write('\n');
  }
}

/** Dockerode's types of its streams are weaker than the streams are. */
function asReadable(stream: NodeJS.ReadableStream): Readable {
  if (stream instanceof Readable) return stream;
  throw new Error('the engine answered with something that is not a stream');
}
