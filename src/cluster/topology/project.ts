import { z } from 'zod';
import { DCS_NAMES, DCS_OF_PODS } from '../components/dcs-models.js';
import { PROXY_NAMES } from '../components/router-models.js';
import { routesSchema } from '../components/topology-routes.js';
import { commitsSchema } from './commits.js';
import type { Topology } from './topology.js';

const port = z.int().min(1).max(65_535);

/** What `--compose` found in the user's own compose project: the `stack.project` of a scenario. Has no secrets. */
export const projectSchema = z
  .strictObject({
    name: z.string().describe('The name of the compose project.'),
    file: z.string().describe('Its compose file.'),
    hosts: z.array(z.string()).optional().describe('With `--ssh` the hosts; the name is then that of the cluster.'),
    namespace: z.string().optional().describe('With `--kube` the namespace; the hosts are then pods.'),
    options: z.string().describe('The options of `run` that select it, to repeat a run.'),
    identity: z
      .strictObject({
        systemId: z.string().describe("PostgreSQL's system identifier."),
        places: z.array(z.string()).describe("Its members' addresses, its namespace or its compose project."),
        wasDown: z.literal(true).optional().describe('The harness started it, and removes its new data at the end.'),
      })
      .optional()
      .describe('`--resume` identifies the cluster by this.'),
    leader: z.string().optional().describe('The member that was the leader when the command began.'),
    services: z
      .array(
        z.strictObject({
          name: z.string().describe("For a member its name in Patroni, else the service's."),
          role: z.enum(['patroni', ...DCS_NAMES, DCS_OF_PODS, ...PROXY_NAMES, 'client']),
          host: z.string().optional().describe('Services with the same one are programs of one host.'),
          ports: z.record(z.string(), port),
        }),
      )
      .min(1),
    routes: routesSchema,
    user: z.string().describe('The user that the load logs in as.'),
    superuser: z.string().optional().describe('That of the probes and the tables, where it is another user.'),
    database: z.string(),
    commits: commitsSchema.optional(),
  })
  .describe(
    "The user's own compose project, or cluster on hosts, as `--compose`, `--ssh` or `--kube` found it: written by the harness, for `replay`.",
  );

export type ProjectDescription = z.infer<typeof projectSchema>;

/** Whether its nodes have machines of their own, and are no containers of this one. */
export function runsElsewhere(project: ProjectDescription | undefined): boolean {
  return project?.hosts !== undefined;
}

/** A topology describes variables of its compose file too. Nothing of a project that is not ours is set by them. */
const NO_VARIABLE = '';

/** The project as the rest of the code knows stacks. */
export function topologyOfProject({
  name,
  file,
  hosts,
  namespace,
  services,
  routes,
  user,
  superuser = user,
  database,
}: ProjectDescription): Topology {
  const account = { user: superuser, database, passwordEnv: NO_VARIABLE };
  const variables = ['id', 'imageTag', 'suite', 'bindAddress', 'scope'] as const;
  const place = namespace === undefined ? `on ${hosts?.join(', ')}` : `in the namespace ${namespace}`;
  return {
    name,
    title: hosts ? `cluster ${name} ${place}` : `compose project ${name}`,
    composeFile: file,
    services: services.map(({ ports, ...service }) => ({
      ...service,
      ports: Object.fromEntries(
        Object.entries(ports).map(([key, container]) => [key, { container, env: NO_VARIABLE }]),
      ),
    })),
    routes,
    accounts: { superuser: account, replication: account, rewind: account, app: { ...account, user } },
    run: Object.fromEntries(variables.map((key) => [key, NO_VARIABLE])) as Topology['run'],
  };
}
