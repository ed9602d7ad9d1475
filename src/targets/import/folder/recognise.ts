import { NODE_KEYS, isDynamicConfigFile } from '../../../cluster/components/patroni/deployment/detect.js';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import {
  HAPROXY,
  INI,
  KEEPALIVED,
  UNIT,
  VARIABLES,
  YAML,
  hasAll,
  hasForm,
  keysOf,
} from '../../../cluster/deployment/file-forms.js';
import { foreignKindOf } from '../../../cluster/deployment/foreign-files.js';
import { maskPlaceholders } from '../../../cluster/deployment/placeholders.js';
import type { Sample } from '../../../cluster/deployment/program-kind.js';
import { detectProgram } from '../../../cluster/deployment/registry.js';
import { type FileKind, OPTION_KEYS } from './file-list.js';

/**
 * Tells what a file is by a few lines that only its kind has. It parses nothing, so a broken file is known too, and its
 * reader then names the mistake.
 */

function detectKind(file: Sample): FileKind | 'stack' | undefined {
  if (hasAll(file.keys, 'topology', 'profile', 'patroni') && hasForm(YAML, file.name, file.text)) return 'stack';
  if (isDynamicConfigFile(file)) return 'showConfig';
  const program = detectProgram(file);
  return program && OPTION_KEYS[program];
}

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
    const kind = detectKind({ name, text, keys });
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

function isBrokenYaml(text: string): boolean {
  return !/^---\s*$[^]*^---|\{%/m.test(text) && typeof (tryPyYaml(maskPlaceholders(text))?.value ?? '') !== 'object';
}
