import { connect } from 'node:net';
import type { PatroniMember } from '../../cluster/components/patroni/client.js';
import { identifyMember, listMembers, type MemberIdentity } from '../../cluster/components/patroni/discover.js';
import { addressIn, formatRest } from '../../cluster/components/patroni/rest.js';
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import type { Endpoint, HttpEndpoint } from '../../core/http.js';
import { firstSuccess } from '../../core/wait.js';
import type { RunStart } from '../../history/events.js';
import type { StackNode } from '../../cluster/components/cluster.js';

/** A cluster that is not ours, its nodes in the form that the observers of our own stacks take. */
export interface FoundCluster {
  scope: string;
  members: StackNode[];
  versions: RunStart['versions'];
  /** What was not as it should be, and does not keep us from watching. */
  notes: string[];
}

/**
 * Asks each address, and finds the other members by what the first one knows.
 * @throws EnvironmentError when none of them answers as Patroni does, or none lists the members. UsageError
 *   `TWO_CLUSTERS`.
 */
export async function findCluster(addresses: readonly HttpEndpoint[]): Promise<FoundCluster> {
  const asked = await Promise.allSettled(addresses.map(identify));
  const answers = asked.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  const failures = asked.flatMap((one) => (one.status === 'rejected' ? [one.reason as unknown] : []));
  const [first] = answers;
  if (!first) throw failures[0];
  refuseTwoClusters(answers);
  const listed = await listFrom(answers);
  const members = await Promise.all(listed.map((member) => nodeOfMember(member, answers)));
  if (members.every((node) => node === null)) {
    const message = `${formatRest(first.rest)} lists no member of ${first.scope} with an address`;
    throw new EnvironmentError(message, {
      code: 'NO_MEMBERS',
      hint: 'Is the cluster initialised? See `patronictl list`.',
    });
  }
  return {
    scope: first.scope,
    members: members.filter((node) => node !== null),
    versions: { patroni: first.versions.patroni, postgresql: postgresVersion(first.serverVersion) },
    notes: failures.map((error) => `${messageOf(error)}; the others answer`),
  };
}

/** Asks all: Patroni reads the list of members from its DCS at each request, but tells of itself without it. */
function listFrom(answers: readonly MemberIdentity[]): Promise<PatroniMember[]> {
  const ask = async ({ rest }: MemberIdentity) => (await listMembers(rest)).members;
  return firstSuccess(answers.map(ask)).catch((cause: unknown) => {
    const asked = answers.map(({ rest }) => `${formatRest(rest)}/cluster`).join(', ');
    throw new EnvironmentError(`Patroni answers, but cannot read its DCS: asked ${asked}: ${messageOf(cause)}`, {
      code: 'NO_CLUSTER',
      hint: 'Start `watch` again once the DCS answers. A `watch` that is already running survives that.',
      cause,
    });
  });
}

async function identify(rest: HttpEndpoint): Promise<MemberIdentity> {
  const identity = await identifyMember(rest);
  refuseOldPostgresql(rest, identity.serverVersion);
  return identity;
}

/** The first version whose functions speak of WAL, and with the role pg_monitor. */
const OLDEST_POSTGRESQL = 100_000;

function refuseOldPostgresql(rest: HttpEndpoint, version = OLDEST_POSTGRESQL): void {
  if (version >= OLDEST_POSTGRESQL) return;
  const major = (version / 10_000).toFixed(1);
  throw new EnvironmentError(`${formatRest(rest)} has PostgreSQL ${major}, expected 10 or newer`, {
    code: 'POSTGRESQL_TOO_OLD',
    hint: 'Older versions have neither the role pg_monitor nor the functions that `watch` calls. Upgrade first.',
  });
}

function refuseTwoClusters(answers: readonly MemberIdentity[]): void {
  const [first, ...others] = answers;
  const other = others.find(
    ({ scope, systemId: id }) =>
      scope !== first?.scope || (id !== undefined && first.systemId !== undefined && id !== first.systemId),
  );
  if (!first || !other) return;
  const name = ({ rest, scope, systemId: id }: MemberIdentity) =>
    `${formatRest(rest)} belongs to ${scope}${id === undefined ? '' : ` (system ${id})`}`;
  throw new UsageError(`expected the members of one cluster, got two: ${name(first)}, ${name(other)}`, {
    code: 'TWO_CLUSTERS',
    hint: 'Start a `watch` for each of them.',
  });
}

/**
 * The member as a node, at the address that the cluster itself uses. Where that is not reachable from here, PostgreSQL
 * is taken to be on the host of the URL that was given. Null: Patroni does not say where the member is.
 */
async function nodeOfMember(listed: PatroniMember, answers: readonly MemberIdentity[]): Promise<StackNode | null> {
  const { name, api_url: url, host, port } = listed;
  const api = url !== undefined && URL.canParse(url) ? new URL(url) : null;
  const told = api && addressIn(api);
  const given = answers.find(
    ({ name: own, rest }) => own === name || (own === undefined && rest.host === told?.host && rest.port === told.port),
  )?.rest;
  const [first] = answers;
  const rest = given ?? (told && first && { ...first.rest, ...told });
  if (!rest || port === undefined) return null;
  const own = { host: host ?? rest.host, port };
  return memberNode(name, rest, given && !(await isReachable(own)) ? { host: given.host, port } : own);
}

const REACHED_MS = 1000;

/** Whether something accepts a connection there. */
export function isReachable({ host, port }: Endpoint): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: REACHED_MS });
    const done = (reached: boolean) => {
      socket.destroy();
      resolve(reached);
    };
    socket
      .on('connect', () => done(true))
      .on('timeout', () => done(false))
      .on('error', () => done(false));
  });
}

function memberNode(name: string, rest: HttpEndpoint, postgres: Endpoint): StackNode {
  const ports = new Map([
    ['rest', { ...rest, container: rest.port }],
    ['postgres', { ...postgres, container: postgres.port }],
  ]);
  return { name, role: 'patroni', ref: { via: 'none', id: name }, ip: postgres.host, ports };
}

/** 170002 → "17.2". */
function postgresVersion(number: number | undefined): string {
  return number === undefined ? 'unknown' : `${Math.floor(number / 10_000)}.${number % 10_000}`;
}
