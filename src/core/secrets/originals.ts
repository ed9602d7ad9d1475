import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EnvironmentError, messageOf } from '../errors.js';
import { stateDirectory } from '../paths.js';

/** What `--resume` needs with its secrets. It lies in the state directory, where only its user can read it. */

/** `key` has no secret, and can be made again from the masked files. @throws EnvironmentError `STATE_WRITE` */
export function keepOriginal(key: string, text: string): void {
  const file = locateOriginal(key);
  const fresh = `${file}.${process.pid}`;
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(fresh, text, { mode: 0o600 });
    renameSync(fresh, file);
  } catch (cause) {
    const hint = 'Name a writable folder in PATRONI_CHAOS_STATE.';
    throw new EnvironmentError(`cannot write ${file}: ${messageOf(cause)}`, { code: 'STATE_WRITE', cause, hint });
  }
}

/** Undefined if there was no secret, or if another user or machine has begun the work. */
export function readOriginal(key: string): string | undefined {
  const file = locateOriginal(key);
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

function locateOriginal(key: string): string {
  return join(stateDirectory(), 'originals', createHash('sha256').update(key).digest('hex').slice(0, 32));
}
