import { variablesOf } from '../../../deployment/env-file.js';
import type { StackSource } from '../../../deployment/from-stack.js';
import type { Loading } from '../../../deployment/load.js';
import type { TwinPart } from '../../../deployment/program-kind.js';
import { Findings } from '../../../deployment/section.js';
import type { Source } from '../../../deployment/source.js';
import { importPoolers } from './programs.js';
import { type PgbouncerSource, pgbouncerOnHost, readPgbouncerSource } from './source.js';

export type ParsedPgbouncer = readonly PgbouncerSource[];

export interface PgbouncerDeployment {
  /** OLD PATH */
  twin: TwinPart;
}

export async function parsePgbouncerLaunches({ hosts, old }: Source, _findings: Findings): Promise<ParsedPgbouncer> {
  const path = old.sources.pgbouncer;
  return path === undefined
    ? (hosts?.poolers ?? []).map(pgbouncerOnHost)
    : [await readPgbouncerSource(path, variablesOf(old.env))];
}

export function resolvePgbouncer({
  parsed,
  nodes,
  servers,
  patroni: { dynamic },
  virtualIp,
  haproxy,
  findings,
}: Omit<Loading, 'pgbouncer'>): PgbouncerDeployment {
  if (!dynamic) return { twin: {} };
  const others = [haproxy, virtualIp].flatMap(({ twin }) => twin.programs ?? []);
  const { programs, changes } = importPoolers(parsed.pgbouncer, {
    ...nodes,
    ...servers,
    haproxy: parsed.haproxy.haproxy,
    programs: others,
    dynamic,
    suite: nodes.packages.suite,
  });
  findings.changes.push(...changes);
  return { twin: { programs } };
}

export function readStackPgbouncer({ stack }: StackSource): PgbouncerDeployment {
  return { twin: stack };
}
