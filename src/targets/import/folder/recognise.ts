import { SCALAR_NAMES } from '../../../cluster/components/patroni/dynamic-config.js';
import { DCS_SECTIONS } from '../../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import { sectionOf } from '../../../cluster/components/patroni/values.js';
import { foreignKindOf } from '../../../cluster/deployment/foreign-files.js';
import { maskPlaceholders } from '../../../cluster/deployment/placeholders.js';
import type { FileKind } from './file-list.js';

/**
 * Tells what a file is by a few lines that only its kind has. It parses nothing, so a broken file is known too, and its
 * reader then names the mistake.
 */

/** A grammar. A file has it if its name says so, or nearly all of its outermost lines. */
interface Form {
  name: RegExp;
  line: RegExp;
}

const YAML: Form = { name: /\.(ya?ml|json)$/, line: /^(["']?[\w./-]+["']? *:(\s|$)|-|[{}[\]])/ };
const VARIABLES: Form = { name: /(^|\.)env(\.|$)/, line: /^(export\s+)?\w+\s*=/ };
const UNIT: Form = { name: /\.service$/, line: /^(\[[A-Z]\w+\]|[A-Z]\w+=|--)/ };
const INI: Form = { name: /\.ini$/, line: /^(\[.*\]|[^=\s]+\s*=|%include)/ };
const KEEPALIVED: Form = { name: /\.conf$/, line: /^([{}@$]|include|vrrp_|global_defs|\w+( +\S+){0,2} *\{)/ };
const HAPROXY: Form = {
  name: /\.cfg$/,
  line: /^(global|defaults|listen|frontend|backend|resolvers|peers|userlist|\.\w+|bind|server|mode|option|timeout|log|stats|maxconn|retries|balance|http-check|default[-_]\w+)(\s|$)/,
};

/** The keys of a patroni.yml. Source: docs/yaml_configuration.rst. */
const NODE_KEYS = [
  ...['scope', 'namespace', 'name', 'restapi', 'ctl', 'bootstrap', 'postgresql', 'watchdog', 'tags', 'log', 'citus'],
  ...DCS_SECTIONS,
];
const DYNAMIC_KEYS = [...SCALAR_NAMES, 'postgresql', 'slots', 'standby_cluster', 'ignore_slots'];

const ETCD_KEY =
  /^(initial-cluster|(listen|advertise)-client-urls|listen-peer-urls|heartbeat-interval|election-timeout)$/;
const ETCD_MEMBER = /^\s*(export\s+)?ETCD_((LISTEN|ADVERTISE)_CLIENT_URLS|LISTEN_PEER_URLS|NAME)=/m;
const ETCD_IN_UNIT = /(initial.cluster|(listen|advertise).client.urls)[= ]/i;
const VIP_KEY = /^(trigger-(key|value)|dcs-(type|endpoints)|(hosting|manager)-type|endpoint_type|hosting_type)$/;
const VIP_VARIABLE = /^\s*(export\s+)?VIP_(TRIGGER_\w+|KEY|DCS_\w+|ENDPOINTS?)=/m;
const HAPROXY_SECTION = /^[ \t]*(global|defaults( +\S+)*|(listen|frontend|backend)[ \t]+[^\s=]\S*.*)[ \t]*(#.*)?$/m;
const HAPROXY_LINE = /^[ \t]*(bind|server(-template)?|default_backend|maxconn|timeout|mode|stats|daemon|log)\b(?!:)/m;
const NGINX_LINE = /^[ \t]*listen[ \t][^#\n]*;/m;
const PGBOUNCER_SECTION = /^\s*(\[(pgbouncer|databases)\]|%include\s)/im;
const PGBOUNCER_LINE = /^[ \t]*((listen_(port|addr)|pool_mode|auth_\w+|max_client_conn)\s*=|%include\s)/im;

/** The first row that fits holds. `keys` are the outermost ones of YAML. */
const KINDS: readonly [FileKind | 'stack', Form, (text: string, keys: readonly string[]) => boolean][] = [
  ['stack', YAML, (_text, keys) => ['topology', 'profile', 'patroni'].every((key) => keys.includes(key))],
  ['showConfig', YAML, (_text, keys) => !isNode(keys) && isDynamic(keys)],
  ['patroni', YAML, (_text, keys) => isNode(keys)],
  ['etcd', YAML, (_text, keys) => keys.some((key) => ETCD_KEY.test(key))],
  ['vipManager', YAML, (_text, keys) => keys.some((key) => VIP_KEY.test(key)) || hasAll(keys, 'ip', 'key', 'nodename')],
  ['etcd', UNIT, (text) => /^\[Service\]/m.test(text) && ETCD_IN_UNIT.test(withoutComments(text))],
  ['pgbouncer', INI, (text) => PGBOUNCER_SECTION.test(text) && PGBOUNCER_LINE.test(text)],
  ['pgbouncer', INI, (text) => /^\[pgbouncer\]/m.test(text) && /^\S+\s*=\s*(host|dbname)=/m.test(text)],
  ['keepalived', KEEPALIVED, (text) => /^[ \t]*(@\S+\s+)?vrrp_instance\s/m.test(text)],
  ['haproxy', HAPROXY, (text) => HAPROXY_SECTION.test(text) && HAPROXY_LINE.test(text) && !NGINX_LINE.test(text)],
  ['etcd', VARIABLES, (text) => ETCD_MEMBER.test(text) && !/^\s*(export\s+)?(PATRONI|PG|POSTGRES)/m.test(text)],
  ['vipManager', VARIABLES, (text) => VIP_VARIABLE.test(text) && /\bVIP_IP=/.test(text)],
];

/** Spares nearly all files of a large repository the closer look. */
const ANY_SIGN =
  /^[ \t]*(["']?(scope|restapi|bootstrap|postgresql|loop_wait|ttl|topology|ip)["']? *:|global|defaults|listen|frontend|backend|\[(pgbouncer|databases)\]|%include)|^\s*\{|vrrp_instance|etcd|trigger-|VIP_|-urls|initial-cluster|heartbeat-interval|election-timeout/im;
const SETTINGS_INSIDE =
  /^\s*((restapi|loop_wait|trigger-key):|option httpchk|vrrp_instance\s|listen_port *=)|(initial-cluster|INITIAL_CLUSTER)[=: ].*=http/m;
const PROGRAM = /patroni|spilo|haproxy|pgbouncer|etcd|keepalived|vip.manager/i;
const NOT_READ = /^(pg_hba|postgresql|pgpool)\.conf$|^zoo\.cfg$|^consul.*\.(hcl|json)$/;

export type Recognition =
  /** `part`: YAML that may be one of the files in Patroni's configuration directory. */
  | { kind: FileKind | 'stack' | 'part' }
  /** It may belong to a cluster. `hint` says how to get the files that it stands for. */
  | { why: string; hint?: string | undefined }
  | undefined;

/** `name` is that of the file, without an ending such as .j2 or .bak. */
export function recognise(name: string, text: string): Recognition {
  const isYaml = YAML.name.test(name);
  if (isYaml || ANY_SIGN.test(text)) {
    const keys = keysOf(text);
    const [kind] = KINDS.find(([, form, hasSign]) => hasSign(text, keys) && hasForm(form, name, text)) ?? [];
    if (kind !== undefined) return { kind };
    const isPart = keys.length > 0 && keys.every((key) => NODE_KEYS.includes(key));
    // The file of patronictl has the keys of a node's file, and Patroni does not read it.
    if (isPart && /\.ya?ml$/.test(name) && !name.startsWith('patronictl')) return { kind: 'part' };
  }
  if (/^\s*(export\s+)?\w+=/m.test(text) && hasForm(VARIABLES, name, text) && !/^\[/m.test(text))
    return { kind: 'envFile' };
  const foreign = (isYaml || UNIT.name.test(name)) && PROGRAM.test(text) ? foreignKindOf(text) : undefined;
  if (foreign) return { why: foreign.kind, hint: foreign.hint };
  if (/^patroni[\w-]*\.ya?ml$/.test(name) && isBrokenYaml(text)) return { kind: 'patroni' };
  if (SETTINGS_INSIDE.test(text)) return { why: 'a script or a document with settings in it' };
  return NOT_READ.test(name) ? { why: 'a kind of file that is not read' } : undefined;
}

/** Whether a user would expect to be told that a file of this name was not read. */
export function hasUsualName(name: string): boolean {
  return [YAML, VARIABLES, UNIT, INI, KEEPALIVED, HAPROXY].some((form) => form.name.test(name));
}

/** Whether these keys are those of a node's file, or of all the files in its directory. */
export function isNode(keys: readonly string[]): boolean {
  const known = keys.filter((key) => NODE_KEYS.includes(key));
  const isOfCluster = hasAny(keys, 'scope', 'restapi', 'bootstrap', ...DCS_SECTIONS);
  const isOfNode = hasAny(keys, 'postgresql', 'bootstrap') || hasAll(keys, 'name', 'restapi');
  const hasRareKey = hasAny(keys, 'scope', 'restapi', 'bootstrap');
  return (
    isOfCluster && isOfNode && hasRareKey && (known.length * 2 > keys.length || hasAll(keys, 'restapi', 'postgresql'))
  );
}

/** One setting alone is rather the body of a PATCH, or a variable of Ansible. */
function isDynamic(keys: readonly string[]): boolean {
  const known = keys.filter((key) => DYNAMIC_KEYS.includes(key));
  return known.length * 2 > keys.length && known.length > 1 && hasAny(keys, 'ttl', 'loop_wait', 'postgresql');
}

/** The outermost keys of YAML or JSON, also where that is broken. */
export function keysOf(text: string): string[] {
  if (/^\s*\{\s*"/.test(text)) {
    try {
      return Object.keys(sectionOf(JSON.parse(text)));
    } catch {
      // Its lines may still tell.
    }
  }
  const found = [...text.matchAll(/^([ \t]*)(- +)?["']?([\w.-]+)["']? *:(?=\s|$)/gm)];
  const least = found.reduce((most, [, indent = '']) => Math.min(most, indent.length), Infinity);
  return [...new Set(found.flatMap(([, indent, item, key = '']) => (indent?.length === least && !item ? key : [])))];
}

function hasForm(form: Form, name: string, text: string): boolean {
  if (text.startsWith('#!')) return false;
  if (form.name.test(name)) return true;
  if (/^ *```|<<-? *["']?[A-Z]/m.test(text)) return false;
  const lines = withoutComments(text).match(/^[ \t]*(?!\{[{%#])\S.*/gm) ?? [];
  const least = lines.reduce((most, line) => Math.min(most, line.search(/\S/)), Infinity);
  const outermost = lines.filter((line) => line.search(/\S/) === least).map((line) => line.trim());
  const strays = outermost.filter((line) => !form.line.test(line));
  // Any program may begin with a few assignments.
  return strays.length <= outermost.length * (form === VARIABLES ? 0.1 : 0.25);
}

function withoutComments(text: string): string {
  return text.replace(/^[ \t]*[#;!].*/gm, '');
}

function isBrokenYaml(text: string): boolean {
  return !/^---\s*$[^]*^---|\{%/m.test(text) && typeof (tryPyYaml(maskPlaceholders(text))?.value ?? '') !== 'object';
}

function hasAny(keys: readonly string[], ...wanted: string[]): boolean {
  return wanted.some((key) => keys.includes(key));
}

function hasAll(keys: readonly string[], ...wanted: string[]): boolean {
  return wanted.every((key) => keys.includes(key));
}
