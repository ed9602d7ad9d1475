import {
  misreadValues,
  REWIND_SWITCHES,
  SCALAR_NAMES,
  textsTakenAsOn,
} from '../../../cluster/components/patroni/dynamic-config.js';
import { DCS_SECTIONS } from '../../../cluster/components/patroni/node-config.js';
import { parameterNames } from '../../../cluster/components/patroni/parameter-names.js';
import { acceptedParameters, RECOVERY_PARAMETER, type Level } from '../../../cluster/components/patroni/parameters.js';
import { readTags, TAG_NAMES, TAG_SINCE, tagMeant, UNPARSED_TAGS } from '../../../cluster/components/patroni/tags.js';
import { parseInteger, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { isSince, withNewNames } from '../../../cluster/components/patroni/versions.js';
import { didYouMean, oneOf } from '../../../core/nearest.js';
import type { WrittenPassThrough } from '../../../cluster/topology/pass-through-settings.js';

/** A valid setting that will not do what it seems to. */
interface Warning {
  /** Below `stack`. */
  path: string[];
  message: string;
}

const PARAMETERS = parameterNames();
const TOP_KEYS = [
  ...SCALAR_NAMES,
  'postgresql',
  'slots',
  'permanent_slots',
  'permanent_replication_slots',
  'ignore_slots',
];
const POSTGRESQL_KEYS = [
  ...REWIND_SWITCHES,
  ...`use_slots parameters recovery_conf pg_hba pg_ident pg_ctl_timeout basebackup callbacks create_replica_methods
      create_replica_method pre_promote before_stop custom_conf use_unix_socket use_unix_socket_repl bin_dir bin_name
      rewind`.split(/\s+/),
];
const LOCAL_KEYS = new Set([
  'scope',
  'namespace',
  'name',
  'restapi',
  'ctl',
  'log',
  'citus',
  'bootstrap',
  ...DCS_SECTIONS,
]);

/** Lists the settings of a valid `stack`, as it is written, that Patroni will ignore or read in another way. */
export function settingsWithoutEffect(
  stack: WrittenPassThrough,
  nodes: readonly string[],
  version?: string,
): Warning[] {
  const { patroni = {}, postgresql, tags = {}, local = {} } = stack;
  const section = sectionOf(patroni['postgresql']);
  const below = (key: string, warnings: Warning[]): Warning[] =>
    warnings.map(({ path, message }) => ({ path: [key, ...path], message }));
  return [
    ...eachKey(['patroni'], patroni, topProblem),
    ...below('patroni', misreadValues(patroni)),
    ...eachKey(['patroni', 'postgresql'], section, postgresqlProblem),
    ...eachKey(['patroni', 'postgresql', 'parameters'], section['parameters'], parameterProblem('dynamic')),
    ...eachKey(['patroni', 'postgresql', 'recovery_conf'], section['recovery_conf'], recoveryProblem),
    ...eachKey(['postgresql'], postgresql, parameterProblem('dynamic')),
    ...Object.entries(local).flatMap(([node, own]) => [
      ...eachKey(['local', node, 'parameters'], own.parameters, parameterProblem('local')),
      ...eachKey(['local', node, 'recovery_conf'], own.recovery_conf, recoveryProblem),
    ]),
    ...Object.entries(tags).flatMap(([node, own]) => [
      ...eachKey(['tags', node], own, (tag) =>
        tagProblem(
          tag,
          own,
          nodes.filter((other) => other !== node),
          version,
        ),
      ),
      ...below('tags', textsTakenAsOn(tags, node, UNPARSED_TAGS)),
    ]),
  ];
}

type Check = (key: string, value: unknown) => string | undefined;

function eachKey(path: string[], section: unknown, check: Check): Warning[] {
  return Object.entries(sectionOf(section)).flatMap(([key, value]) => {
    const why = value === null ? undefined : check(key, value);
    return why === undefined ? [] : [{ path: [...path, key], message: `${key} ${why}` }];
  });
}

function topProblem(key: string): string | undefined {
  const [name = key] = Object.keys(withNewNames({ [key]: null }));
  if (key === 'master_start_timeout') return 'has no effect: the stack sets primary_start_timeout, which wins';
  if (key === 'watchdog') return "has no effect: Patroni reads it from a node's own file; write stack.watchdog";
  if (key === 'standby_cluster')
    return 'will not work here: the topology standby-cluster has a site that follows another';
  if (LOCAL_KEYS.has(key)) return "has no effect: Patroni reads it from a node's own file only";
  return TOP_KEYS.includes(name) ? undefined : (misplaced(key) ?? unknown(key, 'Patroni', TOP_KEYS));
}

function postgresqlProblem(key: string, value: unknown): string | undefined {
  // A method that makes replicas has a name of the user's choice.
  if (POSTGRESQL_KEYS.includes(key) || 'command' in sectionOf(value)) return undefined;
  return misplaced(key) ?? unknown(key, 'Patroni', POSTGRESQL_KEYS);
}

function parameterProblem(level: Level): Check {
  return (key, value) => {
    const name = key.toLowerCase();
    if (!(name in acceptedParameters({ [key]: value }, level)))
      return level === 'local' ? misplaced(key) : 'has no effect: Patroni refuses this value, and uses its default';
    if (PARAMETERS.includes(name) || RECOVERY_PARAMETER.test(name) || name.includes('.')) return undefined;
    return misplaced(key) ?? unknown(key, 'PostgreSQL', PARAMETERS);
  };
}

function recoveryProblem(key: string): string | undefined {
  // Patroni passes on any parameter that the replica's PostgreSQL has.
  if (RECOVERY_PARAMETER.test(key.toLowerCase()) || PARAMETERS.includes(key.toLowerCase())) return undefined;
  return misplaced(key) ?? unknown(key, 'PostgreSQL', ['recovery_min_apply_delay', 'restore_command']);
}

function tagProblem(tag: string, tags: Mapping, others: readonly string[], version?: string): string | undefined {
  const meant = tagMeant(tag);
  if (meant !== undefined) return `has no effect: Patroni takes it as a label; did you mean ${meant}?`;
  const since = TAG_SINCE.get(tag);
  if (since && version && tags[tag] !== false && !isSince(version, since))
    return `has no effect: it needs Patroni ${since}, and the stack has ${version}`;
  if (since && tag.endsWith('_priority') && parseInteger(tags[tag]) === undefined)
    return `has no effect: expected a whole number, got ${JSON.stringify(tags[tag])}`;
  const { replicatefrom = '' } = readTags(tags);
  if (tag !== 'replicatefrom' || others.includes(replicatefrom)) return undefined;
  return `has no effect: expected another node (${oneOf(others)}), got ${replicatefrom}`;
}

function misplaced(key: string): string | undefined {
  if (key === 'watchdog' || key === 'standby_cluster') return topProblem(key);
  const places: [boolean, string][] = [
    [RECOVERY_PARAMETER.test(key), 'stack.local.NODE.recovery_conf'],
    [
      key === 'parameters' || key.includes('.') || PARAMETERS.includes(key.toLowerCase()),
      'stack.postgresql, short for patroni.postgresql.parameters',
    ],
    [key === 'tags' || TAG_NAMES.includes(key), 'stack.tags.NODE'],
    [POSTGRESQL_KEYS.includes(key), 'stack.patroni.postgresql'],
    [TOP_KEYS.includes(key), 'stack.patroni'],
  ];
  const place = places.find(([isThere]) => isThere)?.[1];
  return place && `has no effect here: it belongs below ${place}`;
}

function unknown(key: string, program: string, known: readonly string[]): string {
  return `has no effect, since ${program} has no such setting${didYouMean(key, known)}`;
}
