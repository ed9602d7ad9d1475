import type { PassThroughSettings } from '../../cluster/components/settings.js';
import { fingerprintError } from '../../history/log-error.js';
import type { LogLine } from '../../infra/remote/remote.js';
import { ErrorReader, type ReadError } from '../observe/error-reader.js';
import { LogMask } from '../observe/mask-log.js';

/** An error in the log of a node that is starting, with all its repeats. */
export interface StartError extends Pick<ReadError, 'program' | 'message' | 'tag'> {
  firstMs: number;
  lastMs: number;
}

/** What a slow machine causes too, or another node that is still starting. */
const OF_WAITING = /time(d )?out|the database system is|Connection refused/i;
/** The kernel's words for a machine that has run out of something. */
const OF_MACHINE = /No space left|Cannot allocate memory|out of memory|Too many open files|Resource temporarily/i;
/** A library, a locale or a file that the user's hosts may have. */
const OF_IMAGE = /No such file or directory|not found|\blocale\b|"lc_\w+"|not supported by this build/i;
/** A leader creates the slot of a new member in its next HA cycle, which may be the second after the member's start. */
const CYCLES_FOR_SLOT = 2.5;
const LEAST_PATIENCE_MS = 15_000;

/** The errors in a log that waiting does not explain, in the order of their first lines. */
export function readStartErrors(lines: readonly LogLine[]): StartError[] {
  const errors = new Map<string, StartError>();
  const reader = new ErrorReader(({ program, message, tag, t, isWarning }) => {
    if (isWarning || tag === 'dcs-error' || OF_WAITING.test(message)) return;
    const key = fingerprintError(message);
    errors.set(key, { program, message, ...(tag && { tag }), firstMs: errors.get(key)?.firstMs ?? t, lastMs: t });
  });
  const mask = new LogMask(true);
  for (const [index, { wallMs, text }] of lines.entries())
    reader.read(mask.maskLine(text), { t: wallMs, unc: 0, src: '', node: '', lineNumber: index + 1 });
  reader.flush();
  return [...errors.values()].toSorted((a, b) => a.firstMs - b.firstMs);
}

/** How long an error has to repeat before it counts as lasting. Patroni tries again in each HA cycle. */
export function predictPatienceMs(loopWaitMs: number, tag?: StartError['tag']): number {
  return Math.max(LEAST_PATIENCE_MS, loopWaitMs * (tag === 'slot-missing' ? CYCLES_FOR_SLOT : 1));
}

/** The errors that have repeated for longer than a sound start can explain. */
export function listLastingErrors(errors: readonly StartError[], loopWaitMs: number): StartError[] {
  return errors.filter(({ firstMs, lastMs, tag }) => lastMs - firstMs >= predictPatienceMs(loopWaitMs, tag));
}

/** The error to quote. Patroni reports that PostgreSQL or a command has failed, and they report why. */
export function chooseReason(errors: readonly StartError[]): StartError | undefined {
  return errors.find(({ program }) => program !== 'patroni') ?? errors[0];
}

/** Whether the error can come from this machine, or from the image that stands in for a user's host. */
export function mayBeOfEnvironment(message: string, isTwin: boolean): boolean {
  return OF_MACHINE.test(message) || (isTwin && OF_IMAGE.test(message));
}

/** The first parameter of the node's configuration that the error has by name, or else by its quoted value. */
export function findNamedParameter(
  message: string,
  node: string,
  settings: PassThroughSettings | undefined,
): string | undefined {
  const own = settings?.local?.[node];
  const parameters = { ...settings?.postgresql, ...own?.parameters, ...own?.recovery_conf };
  const named = message.match(/[\w.]*\w/g)?.find((word) => Object.hasOwn(parameters, word));
  if (named !== undefined) return named;
  const isQuoted = (value: string): boolean => value !== '' && message.includes(`"${value.trim()}"`);
  return Object.keys(parameters).find((name) => String(parameters[name]).split(',').some(isQuoted));
}
