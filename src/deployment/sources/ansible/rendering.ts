import { z } from 'zod';

/** What compose/images/ansible/renderer is asked, and what it answers. */

export const INVALID = { code: 'IMPORT_ANSIBLE' };

export interface RenderRequest {
  /** Empty: the renderer chooses. */
  playbooks: string[];
  inventory: string[];
  /** For `lookup('env')`, whose values are unknown without it. */
  environment?: Readonly<Record<string, string>> | undefined;
  /** As with `ansible-playbook --extra-vars`. They also overrule facts and the results of tasks. */
  variables?: Readonly<Record<string, unknown>> | undefined;
}

/** Why something that may change the cluster was not read. */
export const GAP_CAUSES = {
  branch: 'only a run of the playbook knows this value, and it decides what is deployed',
  fact: 'this fact of the hosts is not known, and it decides what is deployed',
  keyword: 'the audit does not apply this keyword, option or action, and it may decide what is deployed',
  kept: "a package may have installed this file, and the task then leaves the package's",
  role: 'this role is not in the folder, and it may change the files or settings on its hosts',
  plugin: 'a plugin may set variables, and it is not run',
  edit: 'this task may change a file of the cluster, and tasks are not run',
  command: "this task may change the cluster's settings, and tasks are not run",
  missing: 'it needs a role or a file that is encrypted or not in the folder',
  invalid: 'ansible-core 2.19 cannot read it without a run',
  inventory: 'an inventory script or plugin may add hosts and variables, and it is not run',
  setting: 'this setting of ansible.cfg changes variables, and it is not applied',
  unplayed: 'no playbook says which hosts get this role',
  unconfigured: 'the playbook starts this program, but no template or copy task gives it a configuration',
  stopped: 'the playbook configures this program, but leaves it stopped',
  rival: 'the host gets this configuration, but it is not clear that its program reads it',
  proxy: 'the audit does not know this kind of proxy',
  address: 'the inventory does not say which host has this address; set ansible_host there',
} as const;

const place = z.tuple([z.string(), z.number()]);
const paths = z.array(z.string());

const gap = z.object({
  cause: z.enum(Object.keys(GAP_CAUSES) as (keyof typeof GAP_CAUSES)[]),
  name: z.string(),
  at: place.nullable(),
  /** Of a `command`: its script, or `METHOD URL BODY`. An unknown value stands in it as `{{ name }}`. */
  text: z.string().optional(),
  /** Of a `command`: it is not known whether the task runs. */
  isConditional: z.boolean().optional(),
  /** Of a `branch`: why its expression fails. */
  error: z.string().optional(),
  /** Of a `branch`: another unknown value decides it too. */
  hidesMore: z.boolean().optional(),
  /** Of a host's gap: the only program that it can change. */
  program: z.string().optional(),
});

const host = z.object({
  name: z.string(),
  addresses: z.array(z.string()),
  hostsFile: z.string(),
  /** What may change the programs of this host. */
  gaps: z.array(gap),
  services: z.record(z.string(), z.object({ runs: z.boolean(), at: place.nullable() })),
  /** A file without a text is one that a task only edits. */
  files: z.array(
    z.object({
      deployedAt: z.string(),
      path: z.string().optional(),
      text: z.string().optional(),
      origins: z.array(place).optional(),
      gaps: z.array(gap),
    }),
  ),
});

const result = z.object({
  hosts: z.array(host),
  gaps: z.array(gap),
  /** The hosts and gaps with another value of a made-up fact, where they differ. */
  variants: z.array(z.object({ fact: z.string(), hosts: z.array(host), gaps: z.array(gap) })),
  /** The patterns of plays that no host matches. */
  unmatched: z.array(z.coerce.string()),
  used: paths,
  vaults: paths,
  /** The path, line and column at which ansible-core has given up. */
  invalid: z.tuple([z.string(), z.number(), z.number()]).optional(),
});

/** One way to install a cluster. It has no result without an inventory, or if there are too many plans. */
const plan = z.object({ playbooks: paths, roles: paths, inventory: paths, result: result.optional() });

const renderingSchema = z.object({ plans: z.array(plan), inventories: paths });

/** The renderer adapts internals of one release of ansible-core, and gives this answer under any other. */
export const answerSchema = z.union([z.object({ otherRelease: z.string() }), renderingSchema]);

export type Rendering = z.infer<typeof renderingSchema>;
export type Plan = z.infer<typeof plan>;
export type PlanResult = z.infer<typeof result>;
export type RenderedHost = z.infer<typeof host>;
export type Gap = z.infer<typeof gap>;
