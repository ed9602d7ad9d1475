import type { Advice } from '../../../core/errors.js';
import { extname } from 'node:path';
import { NODE_KEYS, isDynamicConfigFile } from '../../programs/patroni/detect.js';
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
  withoutComments,
} from '../../file-forms.js';
import { foreignKindOf } from '../../../cluster/source/foreign-files.js';
import { maskPlaceholders } from '../../../cluster/source/placeholders.js';
import type { Sample } from '../../program-kind.js';
import { detectProgram } from '../../registry.js';
import { findUnitProxy } from '../proxy-units.js';
import { DRILL_OPTION } from '../../../cluster/source/facts.js';
import { findOtherProxy } from './other-proxies.js';
import { isPostgresConf } from './postgres-conf.js';
import { askForFile, type Doubt, type FileKind, OPTION_KEYS, raiseDoubt } from './file-list.js';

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
  /^[ \t]*(["']?(scope|restapi|bootstrap|postgresql|loop_wait|ttl|topology|ip)["']? *:|global|defaults|listen|frontend|backend|\[(pgbouncer|databases)\]|%include)|^[ \t]*\{|vrrp_instance|etcd|trigger-|VIP_|-urls|initial-cluster|heartbeat-interval|election-timeout/im;
const PROXY_INSIDE = /^[ \t]*(trigger-key:|option httpchk|vrrp_instance\s|listen_port *=)/m;
/** The signs that a script or a document has a program's settings in it. */
const SETTINGS_INSIDE: readonly [FileKind, RegExp][] = [
  ['patroni', /^[ \t]*(restapi|loop_wait):|(sed -i.{0,200}|(tee|>) ?\S{0,80})patroni[\w/-]{0,80}\.ya?ml/m],
  ['haproxy', PROXY_INSIDE],
  ['etcd', /(initial-cluster|INITIAL_CLUSTER)[=: ].*=http/],
];
const SCRIPT = /\.(sh|bash|ps1|tf|nomad|hcl|nix)$|dockerfile|vagrantfile|cloud-?init|user-?data/;
const MANAGERS: Readonly<Record<string, string>> = { '.pp': 'Puppet', '.rb': 'Chef', '.sls': 'Salt' };
/** Tells a file that starts Patroni from one that only monitors it, or connects to it. */
const STARTS_PATRONI =
  /\b(PATRONI|SPILO)_[A-Z]|(image|repository|build|context|dockerfile):.*(patroni|spilo)(?!.exporter)|^[ \t]*(patroni|restapi):|patroni[\w-]*\.ya?ml/m;
const OPERATOR = /zalan\.do|crunchydata\.com|pg(v2)?\.percona\.com|stackgres\.io/;
const PROGRAM = /patroni|spilo|haproxy|pgbouncer|etcd|keepalived|vip.manager/i;
const NOT_READ = /^zoo\.cfg$|^consul.*\.(hcl|json)$/;

export type Recognition =
  /** `part`: YAML that may be one of the files in Patroni's configuration directory. `unit`: Patroni's. */
  | { kind: FileKind | 'stack' | 'part' | 'hba' | 'unit' | 'proxyUnit' | 'postgresConf' }
  /** It may belong to a cluster. `advice` says how to get the files that it stands for. */
  | { why: string; advice?: Advice | undefined; doubt?: Doubt | undefined }
  | undefined;

/** `name` is that of the file, without an ending such as .j2 or .bak. */
export function recognise(name: string, text: string): Recognition {
  if (name === 'pg_hba.conf') return { kind: 'hba' };
  if (UNIT.name.test(name) && /^ExecStart=(\S+ )?\S*\bpatroni(\s|$)/m.test(text)) return { kind: 'unit' };
  if (UNIT.name.test(name) && findUnitProxy(text)) return { kind: 'proxyUnit' };
  const proxy = findOtherProxy(name, text);
  if (proxy)
    return {
      why: `a file of ${proxy}, a proxy that the audit does not run`,
      doubt: { affects: 'way', option: DRILL_OPTION },
    };
  if (isPostgresConf(name, text)) return { kind: 'postgresConf' };
  if (NOT_READ.test(name)) return { why: 'a kind of file that is not read' };
  const isYaml = YAML.name.test(name);
  if (isYaml || ANY_SIGN.test(text)) {
    const keys = keysOf(text);
    const kind = detectKind({ name, text, keys });
    if (kind !== undefined) return { kind };
    const isPart = keys.length > 0 && keys.every((key) => NODE_KEYS.includes(key));
    // The file of patronictl has the keys of a node's file, and Patroni does not read it.
    if (isPart && /\.ya?ml$/.test(name) && !name.startsWith('patronictl')) return { kind: 'part' };
  }
  if (/^[ \t]*(export\s+)?\w+=(?!=)/m.test(text) && hasForm(VARIABLES, name, text) && !/^\[/m.test(text))
    return { kind: 'envFile' };
  const isOfOperator = isYaml && OPERATOR.test(text);
  const foreign =
    isOfOperator || ((isYaml || UNIT.name.test(name)) && PROGRAM.test(text)) ? foreignKindOf(text) : undefined;
  if (foreign) {
    const option = foreign.runsIn === 'pods' ? '--kube NAMESPACE/CLUSTER' : '--ssh HOSTS';
    const sign = foreign.runsIn ? STARTS_PATRONI : /^Environment=.*PATRONI_|^[ \t]+restapi:/m;
    const overrules = isOfOperator || sign.test(withoutComments(text));
    return {
      why: foreign.kind,
      advice: { hint: foreign.hint, advises: foreign.advises ?? [] },
      doubt: overrules ? { affects: 'cluster', option } : undefined,
    };
  }
  const manager = MANAGERS[extname(name)];
  if (manager && /patroni(::|[\w-]*\.ya?ml|['"]?\]?\[)|(class|include|service|package)\W+patroni/.test(text))
    return { why: `a file of ${manager}`, doubt: raiseDoubt('patroni') };
  if (/^patroni[\w-]*\.ya?ml$/.test(name) && isBrokenYaml(text)) return { kind: 'patroni' };
  const [inside] = SETTINGS_INSIDE.find(([, sign]) => sign.test(text)) ?? [];
  const isScript = SCRIPT.test(name) || /^#(!.*sh\b|cloud-config)/.test(text);
  if (!inside) return undefined;
  const ofRoute = PROXY_INSIDE.test(text)
    ? { ...raiseDoubt('haproxy'), option: askForFile('haproxy'), guess: 'route' as const }
    : undefined;
  return { why: 'a script or a document with settings in it', doubt: isScript ? raiseDoubt(inside) : ofRoute };
}

/** Whether a user would expect to be told that a file of this name was not read. */
export function hasUsualName(name: string): boolean {
  return [YAML, VARIABLES, UNIT, INI, KEEPALIVED, HAPROXY].some((form) => form.name.test(name));
}

function isBrokenYaml(text: string): boolean {
  return !/^---\s*$[^]*^---|\{%/m.test(text) && typeof (tryPyYaml(maskPlaceholders(text))?.value ?? '') !== 'object';
}
