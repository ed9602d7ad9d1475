import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { writeWhole } from '../campaign/store.js';
import { messageOf, UsageError } from '../core/errors.js';
import type { Objectives } from '../rules/rule.js';
import type { ComposeOptions } from '../run/project/compose-project.js';
import type { Additions } from './drill-job.js';
import type { InputOptions } from './input.js';

/** What an audit is of, and what it is judged by. */
export interface AuditRequest extends InputOptions, Additions, ComposeOptions, Objectives {
  /** Patterns of their names. */
  drills?: string | undefined;
  seed: number;
  startedAt: string;
}

/** The options that an audit keeps for its whole life. */
const KEPT_OPTIONS = [
  ...['patroni', 'showConfig', 'envFile', 'haproxy', 'pgbouncer', 'stack', 'compose', 'map', 'allowFaults'],
  ...['cacert', 'cert', 'key', 'insecure', 'suite', 'versions', 'patroniSource', 'clients', 'drills', 'seed'],
  ...['data', 'background', 'backgroundClients', 'backgroundScript', 'walToReplay', 'rtoMs', 'rpoMs', 'running'],
  ...['extension', 'locale'],
];

const FILE = 'request.json';
const storedSchema = z.object({
  schemaVersion: z.literal(1),
  directory: z.string(),
  request: z.looseObject({ seed: z.number(), startedAt: z.string() }),
});

/** Stores it without the logins of `url` and `dsn`. */
export async function storeRequest(directory: string, request: AuditRequest): Promise<void> {
  const kept = Object.entries(request).filter(([key]) => key === 'startedAt' || KEPT_OPTIONS.includes(key));
  const url = request.url === undefined ? undefined : new URL(request.url).origin;
  const stored = { schemaVersion: 1, directory: process.cwd(), request: { ...Object.fromEntries(kept), url } };
  await writeWhole(join(directory, FILE), `${JSON.stringify(stored, null, 2)}\n`);
}

/** @throws UsageError `AUDIT_UNREADABLE`, also where its relative paths would mean other files. */
export async function readRequest(directory: string): Promise<AuditRequest> {
  const code = 'AUDIT_UNREADABLE';
  let stored: z.infer<typeof storedSchema>;
  try {
    stored = storedSchema.parse(JSON.parse(await readFile(join(directory, FILE), 'utf8')));
  } catch (error) {
    const why = error instanceof z.ZodError ? `${FILE} is not that of an audit` : messageOf(error);
    throw new UsageError(`expected the directory of an audit, got ${directory}: ${why}`, { code, cause: error });
  }
  if (stored.directory === process.cwd()) return stored.request;
  const hint = `There: patroni-chaos audit --resume ${resolve(directory)}`;
  throw new UsageError(`expected to resume in ${stored.directory}, where this audit began`, { code, hint });
}
