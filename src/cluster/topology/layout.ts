import { z } from 'zod';
import { PROXY_NAMES } from '../components/router-models.js';
import { GB, MB, sizeSchema } from '../../core/size.js';

/**
 * Who listens where, who announces what, and who may log in from where. The twin is built from it, and the rules read
 * it. It holds stand-ins only: equal stays equal, different stays different, and no address or secret is the user's.
 * An absent key means that the files do not decide it; the twin then has what works.
 */

/** `dcs<n>` is the n-th member of the DCS, whichever program that is. */
const program = z.string().regex(/^(patroni|dcs)[1-9]$/, 'expected a node or a member of the DCS: patroni1, dcs1');

/** The address of a program's host, that of the caller itself, or one at which no host of the cluster is. */
const host = z
  .string()
  .regex(/^((patroni|dcs)[1-9]|loopback|nobody\d+)$/, 'expected patroni1, dcs1, loopback or nobody1');

/** The port that stands for `closed`, also in HAProxy's servers. */
export const CLOSED_PORT = 9;

/** A port is named by what listens there. */
const address = z.strictObject({ host, port: z.enum(['postgres', 'rest', 'pooler', 'dcs', 'closed']) });

/** The hosts that a network or a list covers. `proxy` is HAProxy's, where the files tell it. */
const hosts = z.array(z.union([host, z.enum(['all', 'proxy'])]));

/** The first file's accounts have the stack's own names: postgres, replicator, rewinder. Others are user<n>. */
const user = z.string().regex(/^[a-z]+\d*$/, 'expected a stand-in for a user: replicator, user1');
const login = z.strictObject({ user, password: z.int().min(1).nullable().describe('Equal numbers, equal passwords.') });

const hbaRule = z.strictObject({
  type: z.enum(['local', 'host', 'hostssl', 'hostnossl']),
  databases: z.array(z.enum(['all', 'replication', 'postgres', 'template1', 'other'])),
  users: z.array(user).describe('Stand-ins, or all.'),
  from: hosts.optional(),
  method: z
    .enum(['trust', 'reject', 'password', 'peer', 'invalid'])
    .describe('password: any method that checks a secret. invalid: a line with which PostgreSQL does not start.'),
});

/** The systemd unit that runs Patroni, or one that behaves as its Compose service does. */
export const unitSchema = z.strictObject({
  restart: z.enum(['no', 'always', 'on-success', 'on-failure', 'on-abnormal', 'on-abort', 'on-watchdog']),
  restartDelayMs: z.int().min(0).default(100),
  isOverruled: z.boolean().optional().describe('For SIGKILL, a list of exit statuses reverses what `restart` says.'),
  sleepMs: z.int().min(0).optional().describe('How long its commands sleep before a restart, as in ExecStartPre.'),
  tiedTo: z
    .strictObject({ program: z.enum(['dcs', 'proxy']), by: z.enum(['BindsTo', 'Requires', 'PartOf']) })
    .optional()
    .describe("For the rules: systemd stops and restarts Patroni together with that program's unit."),
  killMode: z.enum(['control-group', 'mixed', 'process', 'none']),
  stopTimeoutMs: z.int().min(1).optional().describe('Without it, there is no limit.'),
  isContainer: z.boolean().optional().describe('Patroni is the only program of a container, with that restart policy.'),
  startsAtBoot: z.boolean().optional().describe('For the rules: a heal starts the node all the same.'),
});

const proxySchema = z.strictObject({
  count: z.int().min(1),
  isRestarted: z.boolean(),
  restartDelayMs: z.int().min(0).optional().describe('How long a restarted proxy stays down. By default, 100 ms.'),
});

const podSchema = z.strictObject({
  node: z.int().min(1).describe('Pods with the same number run on the same node.'),
  hasBudget: z.boolean().describe('A PodDisruptionBudget keeps some member running.'),
  losesData: z.boolean().describe('Its data directory ends with the pod, as on an emptyDir.'),
  gracePeriodMs: z.int().min(0),
  liveness: z
    .strictObject({
      afterMs: z.int().min(0),
      needsPostgres: z.boolean(),
      asksPatroni: z.boolean().optional(),
      gracePeriodMs: z.int().min(0).optional().describe("The probe's own, in place of the pod's."),
    })
    .optional()
    .describe(
      'How long its liveness probe may fail, whether it fails while PostgreSQL does not serve, and whether it asks `/liveness`.',
    ),
});

const archiveUse = z.strictObject({
  members: z.array(program).describe('The nodes without which the command fails.'),
  isFatal: z.boolean().optional().describe('It then exits with a code above 125, which stops PostgreSQL.'),
});

const siteName = z.string().min(1);
const anyProgram = z.string().regex(/^(patroni|dcs|proxy)[1-9]$/, 'expected patroni1, dcs1 or proxy1');

const node = z.strictObject({
  cluster: z.int().min(1).optional().describe('Nodes with the same scope and namespace have the same number; 1.'),
  name: program.optional().describe('The earlier node whose name it has too.'),
  site: siteName.optional().describe("Patroni's `site`."),
  otherKeys: z
    .record(z.string(), z.unknown())
    .optional()
    .describe('Further keys of its patroni.yml, which it gets as they are: { restapi: { request_queue_size: 20 } }.'),
  dcs: z.array(address).optional().describe('The members of the DCS that it lists.'),
  agentIsServer: z
    .boolean()
    .optional()
    .describe('Patroni asks the server of Consul that shares its host, and no client agent.'),
  dcsClient: z
    .strictObject({
      api: z.literal([2, 3]).describe("etcd's API: 2 with Patroni's section etcd, 3 with etcd3."),
      https: z.boolean().optional(),
      hasCertificate: z.boolean().optional(),
      viaLoopback: z.boolean().optional().describe('It lists the member on its own host as localhost.'),
      usesProxies: z.boolean().optional().describe('It ignores the addresses that the members advertise.'),
    })
    .optional(),
  rest: z
    .strictObject({
      listens: hosts.optional(),
      announces: address.optional(),
      allowlist: hosts.optional(),
      allowsMembers: z.boolean().optional(),
      login: login.optional(),
      verifyClient: z.enum(['optional', 'required']).optional().describe('For the rules: the twin asks for none.'),
    })
    .optional(),
  postgres: z
    .strictObject({
      listens: hosts.optional(),
      announces: address.optional(),
      accounts: z.strictObject({ superuser: login, replication: login, rewind: login.optional() }).optional(),
      hba: z.array(hbaRule).optional().describe('All of pg_hba.conf, in its order.'),
      hbaFrom: z
        .enum(['file', 'dynamic', 'bootstrap', 'host'])
        .optional()
        .describe("bootstrap: appended to initdb's, once. host: a pg_hba.conf that Patroni does not write."),
      sockets: z.enum(['own-directory', 'data-directory', 'none']).optional(),
      usesSocket: z.boolean().optional(),
      usesSocketToReplicate: z.boolean().optional(),
    })
    .optional(),
  watchdog: z
    .strictObject({
      mode: z.enum(['off', 'automatic', 'required']),
      safetyMargin: z.int().min(-1),
      device: z
        .enum(['usable', 'denied', 'missing', 'no-driver', 'not-passed'])
        .optional()
        .describe(
          "denied: Patroni's user cannot open it. no-driver: it is missing, and so is softdog. not-passed: its container is given none.",
        ),
    })
    .optional(),
  archive: z
    .strictObject({ push: archiveUse.optional(), restore: archiveUse.optional() })
    .optional()
    .describe("For the rules: the twin's archive is not stored on a member."),
  unit: unitSchema.optional().describe("The twin's supervisor behaves as this systemd unit does."),
  pod: podSchema.optional().describe('For the rules: the twin has no pods.'),
  isEnclosed: z.boolean().optional().describe("For the runbook: its programs do not use their host's files."),
});

export const layoutSchema = z
  .strictObject({
    nodes: z.record(program, node).default({}),
    sharedHosts: z.array(z.array(program).min(2)).optional().describe('Programs on one host: [[patroni1, dcs1]].'),
    sharedMachines: z
      .array(z.array(anyProgram).min(2))
      .optional()
      .describe('Containers on one machine. They fail together, but each has its own addresses and loopback.'),
    sites: z
      .record(siteName, z.array(anyProgram))
      .optional()
      .describe('The hosts of each site, beside those of the nodes whose `site` says so: { east: [dcs1, proxy1] }.'),
    initdb: z
      .strictObject({
        checksums: z.boolean().optional(),
        walSegmentSize: sizeSchema(MB, GB).optional(),
      })
      .optional()
      .describe("Without checksums, initdb's own default holds."),
    proxies: z
      .partialRecord(z.enum(PROXY_NAMES), proxySchema)
      .optional()
      .describe('Whether your proxies are started again after a crash, where your files say so.'),
    paused: z.boolean().optional(),
    isStandbyCluster: z.boolean().optional().describe('For the rules: the twin is a primary cluster all the same.'),
    logicalSlots: z
      .array(
        z.strictObject({
          name: z.string(),
          isValid: z.boolean(),
          onPrimary: z
            .strictObject({ isFailover: z.boolean(), isIgnored: z.boolean() })
            .optional()
            .describe('The primary has this slot, and `slots` does not list it.'),
        }),
      )
      .optional()
      .describe('The logical entries of `slots`, and whether Patroni takes each. A drill has one in their place.'),
    slotLibrary: z
      .enum(['copies', 'decodes'])
      .optional()
      .describe('For the rules: pg_failover_slots is preloaded, or else an output plugin such as wal2json.'),
    poolerHosts: z
      .array(host)
      .optional()
      .describe('In a stack without `programs`: the nodes that a central PgBouncer names.'),
  })
  .describe('Hosts, addresses and logins of your cluster, as stand-ins: `patroni-chaos import` writes it.');

export type Layout = z.infer<typeof layoutSchema>;
/** Whether a node has a watchdog device. Undefined: it may have one. */
export type WatchdogDevice = NonNullable<NodeLayout['watchdog']>['device'];
export type NodeLayout = z.infer<typeof node>;
export type PodLayout = z.infer<typeof podSchema>;
export type ArchiveUse = z.infer<typeof archiveUse>;
export type ProxyLayout = z.infer<typeof proxySchema>;
export type Unit = z.infer<typeof unitSchema>;
export type HbaRule = z.infer<typeof hbaRule>;
export type Login = z.infer<typeof login>;
export type Address = z.infer<typeof address>;

/** What the stand-ins of a layout are in the user's files. It stays out of the stack file. */
export interface Legend {
  /** The user's address or account for a stand-in: patroni1 is 192.0.2.11, replicator is repl. */
  names: Readonly<Record<string, string>>;
  /** By the path in the layout: `nodes.patroni1.rest.announces`, `nodes.patroni1.postgres.hba.3`, `paused`. */
  places: Readonly<Record<string, { path: string; line: number }>>;
}

/** The programs on the host of a program, that one too. */
export function programsOnHostOf(program: string, layout: Pick<Layout, 'sharedHosts'> | undefined): readonly string[] {
  return layout?.sharedHosts?.find((programs) => programs.includes(program)) ?? [program];
}

type Sharing = Pick<Layout, 'sharedHosts' | 'sharedMachines'>;

/** Returns each group of programs that fail together: those of one host, and those of the containers on one machine. */
export function listMachines({ sharedHosts = [], sharedMachines = [] }: Sharing = {}): string[][] {
  return [...sharedHosts, ...sharedMachines].reduce<string[][]>((machines, programs) => {
    const joined = machines.filter((machine) => machine.some((one) => programs.includes(one)));
    return [...machines.filter((one) => !joined.includes(one)), [...new Set([...joined.flat(), ...programs])]];
  }, []);
}

/** Returns the programs that fail together with a program, that one too. */
export function listProgramsOnMachine(program: string, layout: Sharing | undefined): readonly string[] {
  return listMachines(layout).find((programs) => programs.includes(program)) ?? [program];
}
