import type { StackSource } from '../../../deployment/from-stack.js';
import type { Loading } from '../../../deployment/load.js';
import type { TwinPart } from '../../../deployment/program-kind.js';
import { Findings } from '../../../deployment/section.js';
import { findLaunches, type Source } from '../../../deployment/source.js';
import { importPoolers } from './programs.js';
import { type PgbouncerSource, parsePgbouncerLaunch } from './source.js';

export type ParsedPgbouncer = readonly PgbouncerSource[];

export interface PgbouncerDeployment {
  /** OLD PATH */
  twin: TwinPart;
}

/** @throws UsageError */
export async function parsePgbouncerLaunches(source: Source, findings: Findings): Promise<ParsedPgbouncer> {
  const parsed = await Promise.all(findLaunches(source, 'pgbouncer').map(parsePgbouncerLaunch));
  const unread = { kind: 'left-out', affects: 'way', name: 'pgbouncer.ini', option: '--pgbouncer FILE' } as const;
  if (parsed.includes(undefined))
    findings.assume(
      "PgBouncer's file",
      'it passes each session on; the twin lacks a PgBouncer that has no file',
      unread,
    );
  return parsed.filter((one) => one !== undefined);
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
  const others = [
    ...haproxy.instances.map(({ host }) => ({ program: 'haproxy', host: host.value }) as const),
    ...(virtualIp.twin.programs ?? []),
  ];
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
