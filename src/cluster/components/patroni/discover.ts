import { z } from 'zod';
import type { HttpEndpoint } from '../../../core/http.js';
import { clusterSchema, statusSchema, type PatroniMember } from './client.js';
import { askPatroni, formatRest, notPatroni, refuseOldPatroni } from './rest.js';

const identitySchema = statusSchema.pick({ patroni: true, server_version: true, database_system_identifier: true });
const configSchema = z.record(z.string(), z.unknown());

/** What a member says of itself, which it can do without its DCS. */
export interface MemberIdentity {
  /** Where it was asked. */
  rest: HttpEndpoint;
  scope: string;
  /** Older versions of Patroni do not give it. */
  name: string | undefined;
  /** "4.0.7" and "17": the major version, undefined while PostgreSQL does not run. */
  versions: { patroni: string; postgresql: string | undefined };
  /** PostgreSQL's server_version_num: 170002. */
  serverVersion: number | undefined;
  systemId: string | undefined;
}

/** What a member reads from the DCS. */
export interface MemberList {
  members: PatroniMember[];
  isPaused: boolean;
}

/** What a running cluster says of itself. */
export interface RunningCluster extends MemberIdentity, MemberList {
  /** The dynamic configuration exactly as it is in the DCS. */
  config: Record<string, unknown>;
}

/**
 * Asks one member for the whole cluster. Sends three GETs and nothing else.
 * @throws EnvironmentError as identifyMember, also `NOT_PATRONI` for a cluster without members.
 */
export async function discoverCluster(rest: HttpEndpoint): Promise<RunningCluster> {
  const identity = await identifyMember(rest);
  const config = await ask(rest, '/config', configSchema);
  const list = await listMembers(rest);
  if (list.members.length === 0) throw notPatroni(`${formatRest(rest)}/cluster`, 'it lists no member');
  return { ...identity, ...list, config };
}

/** GET /patroni. @throws EnvironmentError as askPatroni and refuseOldPatroni */
export async function identifyMember(rest: HttpEndpoint): Promise<MemberIdentity> {
  const status = await ask(rest, '/patroni', identitySchema, 'JSON without its version and its scope');
  const { patroni, server_version: serverVersion, database_system_identifier: systemId } = status;
  refuseOldPatroni(rest, patroni.version);
  const postgresql = serverVersion === undefined ? undefined : majorOf(serverVersion);
  const versions = { patroni: patroni.version, postgresql };
  return { rest, scope: patroni.scope, name: patroni.name, versions, serverVersion, systemId };
}

/** GET /cluster. @throws EnvironmentError as askPatroni, also when the member cannot read its DCS. */
export async function listMembers(rest: HttpEndpoint): Promise<MemberList> {
  const { members, pause = false } = await ask(rest, '/cluster', clusterSchema);
  return { members, isPaused: pause };
}

async function ask<T>(rest: HttpEndpoint, path: string, schema: z.ZodType<T>, otherwise?: string): Promise<T> {
  const answer = await askPatroni(rest, path);
  const read = schema.safeParse(answer);
  if (read.success) return read.data;
  throw notPatroni(formatRest(rest) + path, otherwise ?? JSON.stringify(answer).slice(0, 60));
}

/** 170002 is 17, and 90624 is 9.6. */
function majorOf(version: number): string {
  return version >= 100_000 ? String(Math.floor(version / 10_000)) : `9.${Math.floor(version / 100) % 100}`;
}
