import { parseRequest, type Request, type RequestOptions } from '../../commands/request/request.js';
import { sortOptions } from '../../commands/request/sort-options.js';
import type { OutputOptions } from './output.js';
import { type AuditRequest, type AuditCommand, readRequest } from '../../audit/input/request.js';
import { freshSeed } from '../../core/random.js';
import { addProjectSource, pinPlace, refuseIdleOptions } from '../../targets/place.js';
import { wallNow } from '../../core/clock.js';
import { UsageError } from '../../core/errors.js';
import { type AcceptOptions, readAcceptances } from '../../rules/weigh/acceptances.js';

export interface AuditCommandOptions
  extends Omit<AuditRequest, 'accepted' | 'seed' | 'startedAt'>, AcceptOptions, OutputOptions {
  /** In ms. */
  rto?: number;
  rpo?: number;
  seed?: number;
  static?: boolean;
  resume?: string;
  out: string;
}

/** The request of a command line or of the directory that it resumes, and what is stored of it. */
export async function requestOf(
  command: AuditCommand,
  options: AuditCommandOptions,
): Promise<{ request: Request; kept: AuditRequest }> {
  const { resume, url, rto: rtoMs, rpo: rpoMs, drills, withFix, seed = freshSeed() } = options;
  if (resume === undefined) {
    const request = await loadRequest(command, await pinPlace(options));
    // An audit reads its acceptances later, once it knows the names of its untested parts.
    const accepted = request.target ? await readAcceptances(options) : undefined;
    const startedAt = wallNow().toISOString();
    return { request, kept: { ...request.stored, rtoMs, rpoMs, drills, withFix, accepted, seed, startedAt } };
  }
  if (options.paths)
    throw new UsageError(`expected --resume without ${options.paths[0]}: the directory already says what to run`, {
      code: 'RESUME',
    });
  const kept = await readRequest(resume, command);
  if (url !== undefined && kept.url === undefined)
    throw new UsageError('expected --resume without a URL: this audit began without one', { code: 'RESUME' });
  // Only what is given again has its logins.
  const request = await loadRequest(command, { ...kept, ...options, url: url ?? kept.url });
  // The same cluster may be reached another way now, and its files are read that way too.
  return { request, kept: request.target ? { ...kept, ...request.stored } : kept };
}

/** An audit only reads a Compose project, as it reads hosts and pods. So its request never has a target. */
function parseReading(options: RequestOptions): Request {
  refuseIdleOptions(options, 'read');
  return sortOptions(addProjectSource(options));
}

async function loadRequest(command: AuditCommand, options: RequestOptions): Promise<Request> {
  if (command === 'audit') return parseReading(options);
  return parseRequest(options);
}
