import type { Request, RequestOptions } from '../../commands/request/request.js';
import { sortOptions } from '../../commands/request/sort-options.js';
import type { OutputOptions } from './output.js';
import { type AuditRequest, type AuditCommand, readRequest } from '../../audit/input/request.js';
import { freshSeed } from '../../core/random.js';
import { addProjectSource, namesPlace, pinPlace, refuseIdleOptions } from '../../targets/place.js';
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
  const use = command === 'audit' ? 'read' : 'break';
  if (resume === undefined) {
    const request = await loadRequest(await pinPlace(chooseReading(options)), use);
    // An audit reads its acceptances later, once it knows the names of its untested parts.
    const accepted = request.target ? await readAcceptances(options, 'no-twin') : undefined;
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
  const request = await loadRequest({ ...kept, ...options, url: url ?? kept.url }, use);
  // The same cluster may be reached another way now, and its files are read that way too.
  return { request, kept: request.target ? { ...kept, ...request.stored } : kept };
}

/**
 * With `--static`, a Compose project is a source and no target, so that not even `--resume` breaks it. The options of a
 * drill keep `audit --compose` the old name of that command.
 */
function chooseReading(options: AuditCommandOptions): AuditCommandOptions {
  const { compose, allowFaults, allowFaultsOn, map } = options;
  if (compose === undefined || !options.static || allowFaults || allowFaultsOn || map) return options;
  return { ...addProjectSource(options), compose: undefined, dsn: undefined };
}

/** As `parseRequest`, which takes longer to load than an audit of files takes to run. */
async function loadRequest(options: RequestOptions, use: 'read' | 'break'): Promise<Request> {
  if (namesPlace(options)) return (await import('../../commands/request/request.js')).parseRequest(options, use);
  refuseIdleOptions(options, use);
  return sortOptions(options);
}
