import { closest } from 'fastest-levenshtein';
import { z } from 'zod';
import { packagesShape } from '../../cluster/topology/packages.js';
import { REPLICATION_MODES } from '../../cluster/topology/replication-modes.js';
import { UsageError } from '../../core/errors.js';
import { nearest } from '../../core/nearest.js';
import { SUITES } from '../../core/packages.js';
import { nameTarget } from '../../targets/name-target.js';
import { namesPlace } from '../../targets/place.js';
import {
  NAMESPACE_AND_CLUSTER,
  NOT_ON_PROJECTS,
  partOf,
  SSH_DESTINATION,
  TARGET,
  type StackOptions,
} from '../request/parts.js';
import type { Request } from '../request/request.js';
import { sortOptions } from '../request/sort-options.js';
import type { RunScenarioOptions, TestClusterOptions } from './options.js';
import { parsed } from '../../core/parsed.js';
import { parseDuration } from '../../core/units.js';

const text = z.string();
const list = z
  .union([text, z.array(text)], 'expected a string or a list of strings')
  .transform((given) => [given].flat());
const names = list.transform((items) => items.flatMap((item) => item.trim().split(/\s*,\s*/)));

const OBJECTIVE = "expected 0, or a length with its unit: '30s'";
const objective = z.union(
  [z.literal(0), z.literal('0').transform(() => 0), parsed(parseDuration, OBJECTIVE)],
  OBJECTIVE,
);
const settings = z
  .record(text, z.union([text, z.number(), z.boolean(), z.undefined()]))
  .transform((all) => Object.entries(all).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`)));

/** The compiler asks for every choice of the command line here. */
const STACK_SHAPE = {
  config: list.pipe(z.array(text).min(1, 'expected at least one path')),
  set: z.union([list, settings], 'expected settings with their values: { loop_wait: 5 }'),
  rto: objective,
  rpo: objective,
  clientTimeout: objective,
  stack: z.string("expected the path of a stack file; a stack as an object belongs in the scenario's own `stack`"),
  profile: text,
  replication: z.enum(REPLICATION_MODES),
  routes: names.transform((items) => items.join()),
  clients: text,
  suite: z.enum(SUITES),
  versions: packagesShape.versions,
  patroniSource: text,
  data: list,
  extension: names,
  locale: names,
  background: z.union([z.number(), z.literal('max')], 'expected a number or max'),
  backgroundClients: z.number(),
  backgroundScript: list,
  walToReplay: text,
} satisfies Record<
  Exclude<keyof StackOptions, 'app' | 'appUrl' | `${string}Ms`> | 'rto' | 'rpo' | 'clientTimeout',
  z.ZodType
>;

const TARGET_SHAPE = {
  compose: text,
  ssh: names.pipe(z.array(text.regex(SSH_DESTINATION, 'expected a host as ssh takes it: admin@db1')).min(1)),
  sshConfig: text,
  kube: text.regex(NAMESPACE_AND_CLUSTER, 'expected a namespace and the name of a cluster: staging/orders'),
  context: text,
  kubeconfig: text,
  toolsImage: text,
  allowFaults: z.union([z.boolean(), names.pipe(z.array(text.min(1)).min(1))], "expected true or the cluster's name"),
  allowCommands: z.boolean(),
  via: list,
  map: list,
  dsn: text,
  powerOff: text,
  powerOn: text,
} satisfies Record<Exclude<keyof RunScenarioOptions, keyof TestClusterOptions>, z.ZodType>;

const RUN_OPTIONS: Record<Exclude<keyof TestClusterOptions, keyof typeof STACK_SHAPE>, true> = {
  out: true,
  seed: true,
  keep: true,
  attach: true,
  signal: true,
  onEvent: true,
  log: true,
  install: true,
};

export const TEST_CLUSTER_OPTIONS: readonly string[] = Object.keys({ ...STACK_SHAPE, ...RUN_OPTIONS });
export const ALL_OPTIONS: readonly string[] = [...TEST_CLUSTER_OPTIONS, ...Object.keys(TARGET_SHAPE)];

const schema = z.object({ ...STACK_SHAPE, ...TARGET_SHAPE, attach: z.boolean() }).partial();

/**
 * Turns a program's options into the request that `run` makes of its flags. They are checked here, since vitest runs
 * no compiler. `ownOptions` are those that the caller has taken for itself.
 * @throws UsageError `OPTIONS_INVALID`, and as nameTarget
 */
export function parseOptions(options: RunScenarioOptions, ownOptions: readonly string[] = []): Request {
  const { data, error } = schema.safeParse(options);
  if (error) refuse(error.issues.map(({ path, message }) => `option ${path.join('.')}: ${message}`));
  const given = Object.entries(options).flatMap(([name, value]) =>
    value === undefined || value === false ? [] : name,
  );
  // With an ignored `RTO`, the test would pass without its limit.
  const unknown = listUnknown(options, [...ALL_OPTIONS, ...ownOptions]);
  if (unknown.length > 0) refuse(unknown);
  const [place, ...otherPlaces] = given.filter((name) => namesPlace({ [name]: '' }));
  if (place !== undefined) {
    const excluded = given.filter((name) => [...otherPlaces, ...NOT_ON_PROJECTS, 'keep'].includes(name));
    if (excluded.length > 0) refuse(excluded.map((name) => `option ${name} cannot be used with ${place}`));
  }
  const { allowFaults, rto: rtoMs, rpo: rpoMs, clientTimeout: clientTimeoutMs, ...choices } = data;
  const consent =
    Array.isArray(allowFaults) && place !== undefined
      ? { allowFaultsOn: allowFaults }
      : { allowFaults: Boolean(allowFaults) };
  const attach = place === undefined && isAttached(options) ? { attach: true, ...nameAttached() } : {};
  const all = { ...choices, rtoMs, rpoMs, clientTimeoutMs, ...consent, ...attach, keep: options.keep };
  return sortOptions(all, nameTarget(partOf(TARGET, all)));
}

/** Checks the options of a method of a cluster. @throws UsageError `OPTIONS_INVALID` */
export function parseMethodOptions<Shape extends z.ZodRawShape>(
  method: string,
  shape: Shape,
  options: unknown = {},
): z.infer<z.ZodObject<Shape>> {
  if (typeof options !== 'object' || options === null) refuse([`${method}: expected its options as an object`]);
  const { data, error } = z.object(shape).safeParse(options);
  const problems = [
    ...listUnknown(options, Object.keys(shape)),
    ...(error?.issues ?? []).map(({ path, message }) => `option ${path.join('.')}: ${message}`),
  ];
  if (!data || problems.length > 0) refuse(problems.map((problem) => `${method}: ${problem}`));
  return data;
}

/** Whether a run on a test cluster uses the stack of `up`. @throws UsageError `OPTIONS_INVALID` */
export function isAttached({ attach }: Pick<TestClusterOptions, 'attach'>): boolean {
  const given = process.env['PATRONI_CHAOS_ATTACH'] ?? '';
  const isAsked = given === '1' || 'attachTo' in nameAttached();
  if (!isAsked && !['', '0'].includes(given))
    refuse([`PATRONI_CHAOS_ATTACH: expected 1, 0 or the name of a cluster, got ${given}`]);
  return attach ?? isAsked;
}

function nameAttached(): { attachTo?: string } {
  const given = process.env['PATRONI_CHAOS_ATTACH'] ?? '';
  return given.startsWith('patroni-chaos-') ? { attachTo: given } : {};
}

/** Returns the option of which `name` is a typo, or a longer form such as `rto_seconds`. */
function findMeant(name: string, known: readonly string[]): string | undefined {
  const near = nearest(name, known);
  const likeliest = near.find((one) => one.startsWith(name)) ?? near[0];
  return likeliest ?? known.find((one) => name.toLowerCase().startsWith(one.toLowerCase()));
}

function listUnknown(options: object, known: readonly string[]): string[] {
  const advise = (name: string): string =>
    known.length === 0 ? 'it takes none' : `the nearest is ${findMeant(name, known) ?? closest(name, known)}`;
  return Object.keys(options)
    .filter((name) => !known.includes(name))
    .map((name) => `unknown option ${name} (${advise(name)})`);
}

function refuse(problems: readonly string[]): never {
  throw new UsageError(problems.join('\n'), { code: 'OPTIONS_INVALID' });
}
