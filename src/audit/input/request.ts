import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { Substitutes } from '../../cluster/source/source.js';
import { UsageError } from '../../core/errors.js';
import { resumeCommand, resumeRequest } from '../../commands/campaign/resume.js';
import type { Objectives } from '../../rules/rule.js';
import type { RequestOptions } from '../../commands/request/request.js';
import type { Acceptances } from '../../rules/weigh/acceptances.js';

/** What an audit is of, and what it is judged by. It is stored for `--resume`, so it has no login. */
export interface AuditRequest extends RequestOptions, Objectives {
  /** Patterns of their names. */
  drills?: string | undefined;
  accepted?: Acceptances | undefined;
  /** The names of the warnings whose optional fixes are wanted. */
  withFix?: readonly string[] | undefined;
  seed: number;
  startedAt: string;
  /** The member that led before the first drill on the user's own cluster. */
  leader?: string | undefined;
  /** Kept, so that a resumed audit has the same twin whether or not a registry answers. */
  substitutes?: Substitutes | undefined;
}

/** `audit` breaks a twin, and `drill` the real cluster. They store the same files. */
export type AuditCommand = 'audit' | 'drill';

/** @throws as resumeRequest; UsageError `RESUME` for the directory of the other command. */
export async function readRequest(directory: string, command: AuditCommand = 'audit'): Promise<AuditRequest> {
  // Only a search has `forMs`.
  const schema = z.looseObject({ seed: z.number(), startedAt: z.string(), forMs: z.never().optional() });
  const request: AuditRequest = await resumeRequest(command, directory, schema);
  const own = commandOf(directory, request);
  if (own === command) return request;
  const [wanted, got] = command === 'audit' ? ['an audit', 'a game day'] : ['a drill', 'an audit'];
  throw new UsageError(`expected the directory of ${wanted}, got ${directory}: it is that of ${got}`, {
    code: 'RESUME',
    hint: resumeCommand(own, directory),
  });
}

/** An audit stores a Compose project as `runningProject`, so `compose` is always a drill's. */
function commandOf(directory: string, { leader, compose }: AuditRequest): AuditCommand {
  const isDrill = (leader ?? compose) !== undefined || existsSync(join(directory, 'drill.json'));
  return isDrill ? 'drill' : 'audit';
}
