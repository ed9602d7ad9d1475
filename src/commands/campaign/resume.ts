import { realpathSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { packageVersion } from '../../core/paths.js';
import { messageOf, UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { writeWhole } from '../../core/output.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { mapTexts } from '../../core/secrets/map-texts.js';
import { keepOriginal, readOriginal } from '../../core/secrets/originals.js';
import { newRunOwner, ownerState, parseRunLabel, runLabelOf } from '../../infra/docker/labels.js';
import { maskOptions } from '../request/mask-options.js';
import { upgradeRequest } from '../request/upgrade.js';

/** The commands that have `--resume DIR`, with what each calls its work. */
const WORK = { campaign: 'campaign', matrix: 'matrix', audit: 'audit', drill: 'drill', explore: 'search' };
export type Resumable = keyof typeof WORK;

const FILE = 'request.json';

/** The label of this process. A directory that names it as its owner is locked for as long as the process lives. */
export function thisOwner(): string {
  return runLabelOf(newRunOwner(false));
}

/** @throws UsageError `CAMPAIGN_RUNNING`, `AUDIT_RUNNING` … while another process owns the directory. */
export function refuseIfOwned(command: Resumable, directory: string, label = ''): void {
  const owner = parseRunLabel(label);
  if (!owner || owner.pid === process.pid || ownerState(owner) !== 'alive') return;
  throw new UsageError(`the ${WORK[command]} in ${directory} is still running, as process ${owner.pid}`, {
    code: `${command.toUpperCase()}_RUNNING`,
  });
}

/**
 * Stores what a command was asked to do, and locks its directory. A campaign has both in campaign.json. The secrets of
 * the request stay in the state directory.
 */
export async function storeRequest(directory: string, request: object): Promise<void> {
  const [masked, original] = [maskOptions(request), JSON.stringify(request)];
  const secrets = JSON.stringify(masked) === original ? undefined : realpathSync(directory);
  if (secrets !== undefined) keepOriginal(`request ${secrets}`, original);
  const stored = {
    schemaVersion: 1,
    harnessVersion: packageVersion(),
    directory: process.cwd(),
    owner: thisOwner(),
    secretsOf: secrets,
    request: masked,
  };
  await writeWhole(join(directory, FILE), `${JSON.stringify(stored, null, 2)}\n`);
}

/**
 * Returns the stored request of a directory, and locks that.
 * @throws as refuseIfOwned; UsageError `AUDIT_UNREADABLE` …, also where relative paths would mean other files.
 */
export async function resumeRequest<T extends object>(
  command: Resumable,
  directory: string,
  request: z.ZodType<T>,
): Promise<T> {
  const [work, code] = [WORK[command], `${command.toUpperCase()}_UNREADABLE`];
  const schema = z.object({
    schemaVersion: z.literal(1),
    directory: z.string(),
    owner: z.string().optional(),
    secretsOf: z.string().optional(),
    request,
  });
  const stored = await readFile(join(directory, FILE), 'utf8')
    .then((text) => schema.parse(JSON.parse(text)))
    .catch((error: unknown) => {
      const why = error instanceof z.ZodError ? `its ${FILE} is that of another command` : messageOf(error);
      const message = `expected the directory of ${work === 'audit' ? 'an' : 'a'} ${work}, got ${directory}: ${why}`;
      throw new UsageError(message, { code, cause: error });
    });
  if (stored.directory !== process.cwd()) {
    const hint = `There: ${resumeCommand(command, resolve(directory))}`;
    throw new UsageError(`expected to resume in ${stored.directory}, where this ${work} began`, { code, hint });
  }
  refuseIfOwned(command, directory, stored.owner);
  const whole = stored.secretsOf === undefined ? stored.request : readSecrets(stored.secretsOf, stored.request);
  const kept = upgradeRequest(whole) as T;
  await storeRequest(directory, kept);
  return kept;
}

/** Returns the request with its secrets. @throws UsageError `SECRET_MISSING` with the names of the masked values */
function readSecrets(directory: string, masked: object): object {
  const original = readOriginal(`request ${directory}`);
  if (original !== undefined) return JSON.parse(original) as object;
  const names: string[] = [];
  mapTexts(masked, (path, text) => {
    if (text.includes(HIDDEN)) names.push(path.join('.'));
    return undefined;
  });
  throw new UsageError(`expected the real value of ${names.join(', ')} in ${FILE}, got ${HIDDEN}`, {
    code: 'SECRET_MISSING',
    hint: 'Commands, variables and secrets stay in the state directory. Resume as the same user on the same machine, or begin anew.',
  });
}

/** The command line that runs what is missing. `options` are those that have to be given again. */
export function resumeCommand(command: Resumable, directory: string, options = ''): string {
  return `patroni-chaos ${command} --resume ${shellQuoted(directory)} ${options}`.trimEnd();
}
