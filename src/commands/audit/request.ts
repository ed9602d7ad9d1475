import { z } from 'zod';
import { resumeRequest } from '../campaign/resume.js';
import type { Objectives } from '../../verdict/rules/rule.js';
import type { RequestOptions } from '../request/request.js';
import type { Acceptances } from './acceptance.js';

/** What an audit is of, and what it is judged by. It is stored as it is, so it has no login. */
export interface AuditRequest extends RequestOptions, Objectives {
  /** Patterns of their names. */
  drills?: string | undefined;
  accepted?: Acceptances | undefined;
  seed: number;
  startedAt: string;
  /** The member that led before the first drill on the user's own cluster. */
  leader?: string | undefined;
}

/** `audit` breaks a twin, and `drill` the real cluster. They store the same files. */
export type AuditCommand = 'audit' | 'drill';

/** @throws as resumeRequest */
export function readRequest(directory: string, command: AuditCommand = 'audit'): Promise<AuditRequest> {
  // Only a search has `forMs`.
  const schema = z.looseObject({ seed: z.number(), startedAt: z.string(), forMs: z.never().optional() });
  return resumeRequest(command, directory, schema);
}
