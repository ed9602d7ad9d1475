import { z } from 'zod';
import { resumeRequest } from '../campaign/resume.js';
import type { Objectives } from '../../verdict/rules/rule.js';
import type { Additions } from './drill-job.js';
import type { InputOptions } from './input.js';
import type { TargetOptions } from '../../targets/shared/target.js';

/** What an audit is of, and what it is judged by. */
export interface AuditRequest extends InputOptions, Additions, TargetOptions, Objectives {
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
  ...['extension', 'locale', 'ssh', 'sshConfig', 'cluster', 'kube', 'context', 'kubeconfig'],
];

/** What is stored of a request: not the logins of `url` and `dsn`. */
export function keptOf(request: AuditRequest): object {
  const kept = Object.entries(request).filter(([key]) => key === 'startedAt' || KEPT_OPTIONS.includes(key));
  return { ...Object.fromEntries(kept), url: request.url === undefined ? undefined : new URL(request.url).origin };
}

/** @throws as resumeRequest */
export function readRequest(directory: string): Promise<AuditRequest> {
  // Only a search has `forMs`.
  const schema = z.looseObject({ seed: z.number(), startedAt: z.string(), forMs: z.never().optional() });
  return resumeRequest('audit', directory, schema);
}
