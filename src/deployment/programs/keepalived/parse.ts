import { resolve } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { readProgramText, type FileLine } from '../../../core/user-text.js';
import { envFilesOfHosts, variablesOf } from '../../../cluster/source/env-file.js';
import { expandIncludes, type IncludedLine } from '../../../cluster/source/includes.js';
import { fillIn, type Variables } from '../../../cluster/source/placeholders.js';
import type { LooseFiles } from '../../program-kind.js';
import type { FileSystem, Launch, SourceFile } from '../../../cluster/source/source.js';
import { isUnit } from '../../systemd-unit.js';
import { readKeepalived, type VrrpInstance } from '../../../cluster/components/keepalived/config-file.js';
import {
  findOption,
  hostIdsIn,
  KEEPALIVED_INCLUDE,
  statementsOf,
  type Statement,
} from '../../../cluster/components/keepalived/statements.js';
import { RUNS_COMMAND, scriptFileOf } from './scripts/read-script.js';

/** What one host's keepalived reads, with the user's addresses and secrets. */
export interface ParsedKeepalived {
  launch: Launch;
  /** The host's name in lines that begin with `@`. */
  id: string | undefined;
  /** As they are written, with their placeholders. */
  lines: FileLine[];
  statements: Statement[];
  instances: VrrpInstance[];
  /** The texts of its scripts, by their paths in the file. */
  scripts: ReadonlyMap<string, string>;
}

const code = 'IMPORT_VIRTUAL_IP';
/** A longer file is no simple check. */
export const LONGEST_SCRIPT = 8192;

/** Returns a launch for each file, or for each host that a single file has lines for. @throws UsageError */
export async function collectKeepalived({ paths, envFiles, fileSystem }: LooseFiles): Promise<Launch[]> {
  const given = await Promise.all(
    paths.flat().map(async (path) => ({ path, text: await readProgramText(path, 'a keepalived.conf') })),
  );
  const roots = await expandRoots(given, fileSystem);
  const byHost = envFilesOfHosts(
    roots.map(({ file }) => [file]),
    envFiles,
  );
  const launches: Launch[] = [];
  for (const [index, { file, lines }] of roots.entries()) {
    const env = (byHost?.[index] ?? envFiles).flat();
    const parsing = listIds(lines).map((id) => {
      const args = id === undefined ? [] : [{ path: file.path, line: 1, text: `--config-id=${id}` }];
      return parseKeepalived({ program: 'keepalived', files: [file], args, env, fileSystem });
    });
    const all = (await Promise.all(parsing)).filter(({ instances }) => instances.length > 0);
    if (all.length === 0) refuseEmpty(file, lines);
    const own = all.find(({ id }) => id && file.path.includes(id)) ?? all[index];
    launches.push(...(roots.length > 1 && own ? [own] : all).map(({ launch }) => launch));
  }
  return launches;
}

/** An empty name stands for the host that only `@^` selects. */
function listIds(lines: readonly FileLine[]): (string | undefined)[] {
  const named = hostIdsIn(lines).slice(0, 9);
  if (named.length === 0) return [undefined];
  return named.length === 1 && lines.some(({ text }) => /^\s*@\^/.test(text)) ? [...named, ''] : named;
}

function refuseEmpty({ path }: SourceFile, lines: readonly FileLine[]): never {
  const unread = lines.find((line) => line.path === path && KEEPALIVED_INCLUDE.test(line.text));
  throw new UsageError(`${path}:${unread?.line ?? 1}:1: expected a keepalived.conf with a vrrp_instance, got none`, {
    code,
    ...(unread && { hint: 'Put copies of the files that it includes beside it.' }),
  });
}

/** Returns the files that no other one includes, each with its includes. */
async function expandRoots(
  files: readonly SourceFile[],
  fileSystem: FileSystem,
): Promise<{ file: SourceFile; lines: IncludedLine[] }[]> {
  const syntax = { code, include: KEEPALIVED_INCLUDE };
  const all = await Promise.all(
    files.map(async (file) => ({ file, lines: await expandIncludes(file, fileSystem, syntax) })),
  );
  const identify = ({ path, deployedAt }: SourceFile): string => deployedAt ?? resolve(path);
  const included = new Set(
    all.flatMap((one) => one.lines.flatMap(({ file }) => (file === one.file ? [] : identify(file)))),
  );
  return all.filter(({ file }) => !included.has(identify(file)));
}

const PARSED = new WeakMap<Launch, ParsedKeepalived>();

/** Parses a launch once. Its scripts are only read. @throws UsageError */
export async function parseKeepalived(launch: Launch): Promise<ParsedKeepalived> {
  const known = PARSED.get(launch);
  if (known) return known;
  const { host, env, fileSystem } = launch;
  const argv = (launch.args ?? []).map(({ text }) => text);
  const named = launch.files.find(({ deployedAt = '' }) => deployedAt === findOption(argv, '-f', '--use-file'));
  const roots = await expandRoots(named ? [named] : launch.files.filter(({ text }) => !isUnit(text)), fileSystem);
  const lines = roots.flatMap((root) => root.lines.map(({ path, line, text }) => ({ path, line, text })));
  const id =
    hostIdsIn(lines).length === 0 ? undefined : (findOption(argv, '-i', '--config-id') ?? host?.name.split('.')[0]);
  const statements = statementsOf(fillLines(lines, variablesOf(env)), id);
  const scripts = new Map<string, string>();
  for (const path of new Set(
    statements.flatMap((one) => (RUNS_COMMAND.test(one.keyword) && scriptFileOf(one)) || []),
  )) {
    // A script that cannot be read is untested.
    const [script] = roots[0] ? await fileSystem.find(path, roots[0].file).catch(() => []) : [];
    if (script?.text && script.text.length <= LONGEST_SCRIPT) scripts.set(path, script.text);
  }
  const parsed = { launch, id, lines, statements, scripts, ...readKeepalived(statements) };
  PARSED.set(launch, parsed);
  return parsed;
}

/** A value may have several lines, as a list of peers has. `$NAME=` defines one of keepalived's own parameters. */
function fillLines(lines: readonly FileLine[], variables: Variables): FileLine[] {
  const defined = lines.map(({ text }) => /^\s*(?:@\S+\s+)?\$(\w+)=/.exec(text)?.[1]);
  const others = Object.entries(variables).filter(([name]) => !defined.includes(name));
  const marked = Object.fromEntries(others.map(([name, value]) => [name, value.replaceAll('\n', '\r')]));
  return lines.flatMap((line) =>
    fillIn(line.text, marked)
      .split('\r')
      .map((text) => ({ ...line, text })),
  );
}
