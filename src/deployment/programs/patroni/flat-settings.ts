import { SCALAR_NAMES } from '../../../cluster/components/patroni/dynamic-config.js';
import { parameterNames } from '../../../cluster/components/patroni/parameter-names.js';
import { RECOVERY_PARAMETER } from '../../../cluster/components/patroni/parameters.js';
import { parseBoolean } from '../../../cluster/components/patroni/values.js';

/** Stands for a value that may be a secret. No digest stands beside it, since a short password could be guessed by that. */
export const HIDDEN_VALUE = '[hidden]';

export type FlatSettings = Record<string, string | string[]>;

/** Those of PostgreSQL's own parameters that can hold a login. */
const WITH_LOGIN = /command|conninfo/;
const PLAIN_PATHS = [
  /^(permanent_(replication_)?)?slots\.[^.]+\.(type|database|plugin|cluster_type)$/,
  /^ignore_slots\.\d+\.(name|type|database|plugin)$/,
  /^standby_cluster\.(host|port|primary_slot_name|recovery_min_apply_delay|create_replica_methods)$/,
  /^postgresql\.(pg_ident|create_replica_methods|pg_ctl_timeout)$/,
];

/**
 * A dynamic configuration by paths such as `postgresql.parameters.synchronous_commit`. A value is kept only if it is a
 * switch, or if its setting is known to hold no secret.
 */
export function flatSettings(config: object): FlatSettings {
  return Object.fromEntries(Object.entries(config).flatMap(([name, value]) => entriesAt([name], value)));
}

function entriesAt(path: readonly string[], value: unknown): [string, string | string[]][] {
  const name = path.join('.');
  if (Array.isArray(value) && value.every((one) => typeof one !== 'object'))
    return [[name, value.map((one) => shown(path, String(one)))]];
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
    return [[name, shown(path, String(value))]];
  return Object.entries(value ?? {}).flatMap(([key, inner]) => entriesAt([...path, key], inner));
}

function shown(path: readonly string[], text: string): string {
  // A comment, and the options of a method such as ldapbindpasswd, can hold a password.
  if (path.join('.') === 'postgresql.pg_hba') return text.replace(/\s*(#|"?\w+"?\s*=).*/s, ` ${HIDDEN_VALUE}`).trim();
  return text === '' || parseBoolean(text) !== undefined || isPlain(path) ? text : HIDDEN_VALUE;
}

function isPlain(path: readonly string[]): boolean {
  const name = path.join('.');
  const [, parameter] = /^postgresql\.(?:parameters|recovery_conf)\.(.*)/s.exec(name.toLowerCase()) ?? [];
  if (parameter === undefined) return SCALAR_NAMES.includes(name) || PLAIN_PATHS.some((one) => one.test(name));
  return (parameterNames().includes(parameter) || RECOVERY_PARAMETER.test(parameter)) && !WITH_LOGIN.test(parameter);
}
