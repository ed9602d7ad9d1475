import type { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import type { Clock } from '../../../core/clock.js';
import { lineWriter } from '../output.js';
import { maskOutput } from '../../../core/secrets/mask.js';

const KEPT_LINES = 4000;
const KEPT_CHARACTERS = 500;
const LAST_LINES = 10;
/** An error further back than this is not what the service suffers from now. */
const RECENT_LINES = 40;
const ERROR = /error|exception|fatal|panic|\[[EF]\]/i;
/** Node puts a code between the two: "AssertionError [ERR_ASSERTION]: …". */
const ERROR_WITH_TEXT = /(error|exception|fatal|panic)[\w.]*( \[\w+\])?: +\S/i;
/** An exception may have any name: "shop.Unavailable: …". */
const NAMED_EXCEPTION = /^(\w+\.)+[A-Z]\w+: \S/;
/** A process prints why it ends within this time before its last line. */
const LAST_WORDS_MS = 500;
/** The end of a process is known this much later, since its children are ended first. */
const EXIT_NOTICED_MS = 5000;
/** Stack frames are indented in Python, Java, Node and Go. */
const NOISE = /^(\s|\W*$|Traceback |Node\.js v)/;

/** The end of what a service has printed, without its secrets. */
export class ServiceLog {
  readonly lines: string[] = [];
  private lastWords: { line: string; t: number }[] = [];

  constructor(private readonly clock: Pick<Clock, 'now'>) {}

  /** A stream for one of its outputs. */
  createWriter(): Writable {
    const keep = (line: string): void => {
      if (line === '') return;
      const shown = maskOutput(stripVTControlCharacters(line)).slice(0, KEPT_CHARACTERS);
      if (this.lines.push(shown) > KEPT_LINES) this.lines.shift();
      if (NOISE.test(shown)) return;
      const t = this.clock.now();
      this.lastWords = [
        ...this.lastWords.slice(-RECENT_LINES).filter((one) => t - one.t < LAST_WORDS_MS),
        { line: shown, t },
      ];
    };
    const writer = lineWriter(keep);
    return writer.once('finish', () => keep(writer.rest()));
  }

  /** Its last lines without stack frames and repetitions, and the last that names an error. */
  quote(): { lastLines: string[]; loggedError: string | undefined } {
    const telling = this.lines.filter((line) => !NOISE.test(line));
    const recent = (telling.length > 0 ? telling : this.lines).slice(-RECENT_LINES);
    const shapes = recent.map((line) => line.replaceAll(/\d+/g, ''));
    const distinct = recent.filter((_, index) => !shapes.includes(shapes[index] ?? '', index + 1));
    const loggedError =
      recent.findLast((line) => ERROR_WITH_TEXT.test(line)) ?? recent.findLast((line) => ERROR.test(line));
    return { lastLines: distinct.slice(-LAST_LINES), loggedError };
  }

  /** For a process that has just ended: the line that says why. Undefined if it had been silent for a while. */
  findFatalLine(): string | undefined {
    const lines = this.lastWords.filter(({ t }) => this.clock.now() - t < EXIT_NOTICED_MS).map(({ line }) => line);
    return lines.findLast((line) => ERROR_WITH_TEXT.test(line) || NAMED_EXCEPTION.test(line)) ?? lines.at(-1);
  }
}
