import { basename, dirname } from 'node:path';
import { keepalivedIps, readKeepalived } from '../../keepalived/config-file.js';
import {
  hostIdsIn,
  KEEPALIVED_INCLUDE,
  statementsOf,
  type Statement,
} from '../../keepalived/statements.js';
import { parsePyYaml } from '../../patroni/pyyaml.js';
import {
  entriesOf,
  nameOfVariable,
  settingOf,
  vipManagerIps,
  type Entry,
} from '../../vip-manager/config-file.js';
import { UsageError } from '../../../../core/errors.js';
import { readUserText, readUserTextOrLatin1, type FileLine } from '../../../../core/user-text.js';
import { parseEnvFile, variablesOfHosts, type EnvEntry } from '../../../deployment/env-file.js';
import { findIncluded, readWithIncludes } from '../../../deployment/includes.js';
import { fillIn, maskPlaceholders, refuseStatements, unmask, type Variables } from '../../../deployment/placeholders.js';
import { RUNS_COMMAND, scriptFileOf } from '../../keepalived/deployment/scripts/read-script.js';

/** The files of keepalived and vip-manager as they were read, with their secrets. */

interface Source {
  path: string;
  /** Where `--ssh` has found it. */
  onHost?: { name: string; addresses: readonly string[] };
}

/** What one host reads of a file. */
export interface KeepalivedSource extends Source {
  /** Its name after `@`. */
  id: string | undefined;
  statements: Statement[];
  /** By the paths that the file has. */
  scripts: ReadonlyMap<string, string>;
}

export interface VipManagerSource extends Source {
  entries: Entry[];
}

export interface VipSources {
  keepalived: KeepalivedSource[];
  vipManager: VipManagerSource[];
}

const code = 'IMPORT_VIRTUAL_IP';
/** A longer file is no simple check. */
export const LONGEST_SCRIPT = 8192;

/** @throws UsageError `IMPORT_VIRTUAL_IP`, and as readUserText. */
export async function readVipFiles(
  {
    keepalived = [],
    vipManager = [],
  }: { keepalived?: readonly string[] | undefined; vipManager?: readonly string[] | undefined },
  envFiles: readonly EnvEntry[][],
): Promise<VipSources & { texts: { text: string }[] }> {
  const found: VipSources = { keepalived: [], vipManager: [] };
  const texts: { text: string }[] = [];
  for (const [index, path] of keepalived.entries()) {
    const lines = await readWithIncludes(path, { what: 'a keepalived.conf', code, include: KEEPALIVED_INCLUDE });
    const all = await keepalivedIn(path, filled(lines, variablesOfHosts(keepalived, envFiles)[index] ?? {}));
    const own = all.find(({ id }) => id && path.includes(id)) ?? all[index];
    found.keepalived.push(...(keepalived.length > 1 && own ? [own] : all));
    texts.push(...lines);
  }
  for (const [index, path] of vipManager.entries()) {
    const variables = variablesOfHosts(vipManager, envFiles)[index] ?? {};
    const text = await readUserText(path, "vip-manager's file");
    found.vipManager.push({ path, entries: vipManagerIn(path, text, variables) });
    texts.push({ text });
  }
  return { ...found, texts };
}

export function virtualIpsOf({ keepalived, vipManager }: VipSources): string[] {
  return [
    ...keepalived.flatMap(({ statements }) => keepalivedIps(statements)),
    ...vipManager.flatMap(({ entries }) => vipManagerIps(entries)),
  ];
}

/** A value may have several lines, as a list of peers has. `$NAME=` defines one of keepalived's own parameters. */
function filled(lines: readonly FileLine[], variables: Variables): FileLine[] {
  const defined = lines.map(({ text }) => /^\s*(?:@\S+\s+)?\$(\w+)=/.exec(text)?.[1]);
  const others = Object.entries(variables).filter(([name]) => !defined.includes(name));
  const marked = Object.fromEntries(others.map(([name, value]) => [name, value.replaceAll('\n', '\r')]));
  return lines.flatMap((line) =>
    fillIn(line.text, marked)
      .split('\r')
      .map((text) => ({ ...line, text })),
  );
}

/** One for each host that the file has lines for. */
async function keepalivedIn(path: string, lines: readonly FileLine[]): Promise<KeepalivedSource[]> {
  const named = hostIdsIn(lines).slice(0, 9);
  const hasOthers = named.length === 1 && lines.some(({ text }) => /^\s*@\^/.test(text));
  const found: KeepalivedSource[] = [];
  for (const id of named.length === 0 ? [undefined] : [...named, ...(hasOthers ? [''] : [])]) {
    const statements = statementsOf(lines, id);
    if (readKeepalived(statements).instances.length === 0) continue;
    found.push({ path, id, statements, scripts: await scriptsOf(statements, (one) => readScriptFile(one, path)) });
  }
  if (found.length > 0) return found;
  const unread = lines.find((line) => line.path === path && KEEPALIVED_INCLUDE.test(line.text));
  throw new UsageError(`${path}:${unread?.line ?? 1}:1: expected a keepalived.conf with a vrrp_instance, got none`, {
    code,
    ...(unread && { hint: 'Put copies of the files that it includes beside it.' }),
  });
}

/** The texts of the script files that these statements name. They are only read. */
export async function scriptsOf(
  statements: readonly Statement[],
  read: (path: string) => Promise<string | undefined>,
): Promise<Map<string, string>> {
  const paths = statements.flatMap((one) => (RUNS_COMMAND.test(one.keyword) && scriptFileOf(one)) || []);
  const scripts = new Map<string, string>();
  for (const path of new Set(paths)) {
    const text = await read(path);
    if (text && text.length <= LONGEST_SCRIPT && !text.includes('\0')) scripts.set(path, text);
  }
  return scripts;
}

async function readScriptFile(written: string, conf: string): Promise<string | undefined> {
  const [path] = await findIncluded(written, dirname(conf));
  // What cannot be read is an unknown script, which the import then names.
  return path && readUserTextOrLatin1(path, basename(path)).catch(() => undefined);
}

/** Older packages have variables in /etc/default/vip-manager, in place of YAML. */
function vipManagerIn(path: string, written: string, variables: Variables): Entry[] {
  refuseStatements(written, path, code);
  const text = fillIn(written, variables);
  const entries = /^\s*(export\s+)?VIP_\w+=/m.test(text) ? fromVariables(path, text) : fromYaml(path, text);
  const known = entries.flatMap(({ name }) => settingOf(name) ?? []);
  if (known.includes('ip') || known.length > 2) return entries;
  throw new UsageError(`${path}:1:1: expected vip-manager's file with an address as ip, got none`, { code });
}

function fromVariables(path: string, text: string): Entry[] {
  return parseEnvFile(text, path)
    .filter(
      ({ name }, index, all) => name.startsWith('VIP_') && all.findLastIndex((one) => one.name === name) === index,
    )
    .map(({ name, value, line }) => ({ name: nameOfVariable(name), value, path, line }));
}

function fromYaml(path: string, text: string): Entry[] {
  // This names the place of bad YAML.
  parsePyYaml(path, maskPlaceholders(text));
  return unmask(entriesOf(maskPlaceholders(text), path)) as Entry[];
}
