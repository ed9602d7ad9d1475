import { z } from 'zod';
import type { NodeRole } from './cluster.js';
import { CONSUMER_NAMES } from './consumer-models.js';
import { DCS_NAMES, DCS_OF_PODS } from './dcs-models.js';
import { PROXY_NAMES } from './router-models.js';
import { routesSchema } from './topology-routes.js';
import { SITES } from './sites.js';
import { TLS_PARTS } from './tls.js';

const NODE_ROLES = [
  'patroni',
  ...DCS_NAMES,
  DCS_OF_PODS,
  ...PROXY_NAMES,
  'client',
  ...CONSUMER_NAMES,
] as const satisfies readonly NodeRole[];

const variable = z
  .string()
  .regex(/^[A-Z][A-Z0-9_]*$/, 'expected the name of an environment variable: PATRONI_CHAOS_TTL');
const port = z.strictObject({
  container: z.int().min(1).max(65_535).describe('The port inside the container.'),
  env: variable.describe('The variable that says where it is published.'),
});
const command = z.array(z.string()).min(1);
const account = z.strictObject({ user: z.string(), database: z.string().optional(), passwordEnv: variable });

/** What the harness has to know about a stack and cannot read from its compose file: compose/topologies/*.yaml. */
export const topologySchema = z.strictObject({
  name: z.string(),
  title: z.string(),
  composeFile: z.string().describe('Relative to the description; an absolute path once loaded.'),
  dataDiskFile: z.string().optional().describe('Added to composeFile where the setting dataDisk is not empty.'),
  disks: z.array(z.string()).optional().describe('The nodes that have a disk of their own; set by the add-on.'),
  etcdQuotaMegabytes: z.int().optional().describe('Set by the add-on etcdQuota.'),
  services: z
    .array(
      z.strictObject({
        name: z.string(),
        key: z.string().optional().describe("Set where `name` is that of a user's member: its service in Compose."),
        role: z.enum(NODE_ROLES),
        site: z.enum(SITES).optional(),
        zone: z.string().optional().describe('Of a twin: the site of one Patroni cluster in which the service is.'),
        host: z.string().optional().describe('Services with the same one stand for programs of one host.'),
        ports: z.record(z.string(), port),
      }),
    )
    .min(1)
    .describe('One for each node; the name of the service is the name of the node and of its host.'),
  routes: routesSchema,
  withRoutes: z
    .string()
    .optional()
    .describe('The topology with the same cluster and more routes: that of a scenario which names one of them.'),
  supervisor: z
    .strictObject({
      pid: command,
      kill: command,
      killAndKeepDown: command,
      freeze: command,
      thaw: command,
      stop: command,
      start: command,
    })
    .optional()
    .describe('What to run, as root, in a container of role patroni to reach the supervisor of Patroni.'),
  proxySupervisor: z
    .record(z.string(), z.strictObject({ pid: command, killAndKeepDown: command, start: command }))
    .optional()
    .describe('By program, what to run, as root, in a container that routes to reach the supervisor of that program.'),
  tls: z.array(z.enum(TLS_PARTS)).optional().describe('The servers that demand TLS.'),
  hasNodeClocks: z.boolean().optional().describe('The wall clock of a PostgreSQL node can be moved.'),
  extensions: z.array(z.string()).optional().describe('The extensions that are installed for PostgreSQL.'),
  isIsolated: z.boolean().optional().describe('No container can open a connection to outside the stack.'),
  twin: z
    .strictObject({
      layout: z.unknown(),
      founders: z.array(z.string()),
      dcsApi: z.literal([2, 3]).optional().describe("The etcd API version in which the harness finds Patroni's keys."),
      programs: z.record(z.string(), z.array(z.unknown())).optional().describe("The user's own, by their service."),
      patienceMs: z.number().optional().describe('How long they may need until the route accepts connections.'),
    })
    .optional()
    .describe('Set for a stack with a layout: the nodes that bootstrap.'),
  accounts: z.strictObject({ superuser: account, replication: account, rewind: account, app: account }),
  run: z
    .strictObject({
      id: variable,
      imageTag: variable,
      suite: variable,
      bindAddress: variable,
      scope: variable,
      etcdToken: variable.optional(),
      dynamicConfig: variable.optional().describe('Pass-through dynamic configuration of Patroni, as JSON.'),
      tags: variable.optional().describe('Tags of Patroni by node, as JSON.'),
    })
    .describe('The variables for what belongs to a run rather than to a profile.'),
});

export type Topology = z.infer<typeof topologySchema> & {
  /** The name that Patroni gets for the cluster, if the stack has one. */
  scope?: string;
};
