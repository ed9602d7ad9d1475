import { spawnSync } from 'node:child_process';
import { cpSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { assert, expect, onTestFinished } from 'vitest';
import { RUNBOOK_PATCH } from '../../run/rehearsal/script/site.js';
import { readInput, type InputOptions } from '../../deployment/input/input.js';
import { planAudit, type Plan } from '../plan/plan.js';
import type { AuditResult } from '../result.js';
import { chooseAllFixes, writeStatically } from './static-audit.js';
import { fileCommandsOf } from './paste.js';
import { OBJECTIVES, SECRET, writeCluster, type Variation } from '../../rules/testing/sample.js';

/** Audited files beside hosts that are folders, on which a runbook's commands for files can run. */

function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'site-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export function write(path: string, text: string, mode = 0o640): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
}

// Like the real one, this ssh joins its words for a shell, and reads its input.
const SSH = `host=$2; shift 2
sh -c "$(printf %s "$*" | sed "s#/etc/#$HOSTS/$host/etc/#g")"; code=$?; cat > /dev/null; exit $code`;

export type Files = Record<string, string>;

/** The audited files by their names, and the name of the file that lies at each `host/path`. */
export interface Site {
  files: Files;
  hosts: Files;
  options: Pick<InputOptions, 'patroni' | 'envFile' | 'showConfig' | 'pgbouncer' | 'entry'> & { haproxy?: string[] };
  objectives?: Variation['objectives'];
}

export const YML = 'etc/patroni/patroni.yml';
const CFG = 'PROXY/etc/haproxy/haproxy.cfg';

export function snapshot(directory: string): Files {
  const entries = readdirSync(directory, { recursive: true, encoding: 'utf8' }).flatMap((name) => {
    const [path, stat] = [join(directory, name), lstatSync(join(directory, name))];
    if (stat.isDirectory()) return [];
    return [
      [
        name,
        stat.isSymbolicLink() ? readlinkSync(path) : `${stat.mode.toString(8).slice(-3)} ${readFileSync(path, 'utf8')}`,
      ] as const,
    ];
  });
  return Object.fromEntries(entries);
}

export function sample(variation: Variation): Site {
  const directory = makeFolder();
  const { patroni, envFile, pgbouncer } = writeCluster(directory, variation);
  const names = patroni.map((_path, index) => `db${index + 1}.yml`);
  return {
    files: Object.fromEntries(
      readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]),
    ),
    hosts: { ...Object.fromEntries(names.map((name) => [`${name.slice(0, 3)}/${YML}`, name])), [CFG]: 'haproxy.cfg' },
    options: {
      patroni: names,
      haproxy: ['haproxy.cfg'],
      envFile: envFile && ['etcd.env'],
      pgbouncer: pgbouncer && 'pgbouncer.ini',
      entry: variation.entry,
    },
    objectives: variation.objectives,
  };
}

export interface AuditedSite {
  site: Site;
  plan: Plan;
  result: AuditResult;
  /** That of the runbook, and audit.patch. */
  patch: string | null;
  safePatch: string | null;
  /** The folders of the audited files, and of the hosts. */
  own: string;
  far: string;
  /** As a person who pastes all commands on files at once, and looks at no error. Returns what went wrong. */
  paste: (way: 'forth' | 'back') => string;
  /** The text of the runbook. */
  said: string;
}

export function readSite({ options }: Site, folder: string): Promise<Plan['input']> {
  const locate = (name: string | readonly string[] | undefined): unknown =>
    typeof name === 'string' ? join(folder, name) : name?.map(locate);
  const { entry, ...files } = options;
  return readInput({ ...Object.fromEntries(Object.entries(files).map(([key, name]) => [key, locate(name)])), entry });
}

export async function auditSite(site: Site, prepare?: (base: string) => void): Promise<AuditedSite> {
  const { files, hosts, options, objectives = OBJECTIVES } = site;
  const base = makeFolder();
  const [own, far, patchPath] = [join(base, 'own'), join(base, 'hosts'), join(base, 'audit.patch')];
  mkdirSync(far);
  write(join(base, 'bin/ssh'), `#!/bin/sh\n${SSH}`, 0o755);
  for (const [name, text] of Object.entries(files)) write(join(own, name), text);
  for (const [path, name] of Object.entries(hosts)) write(join(far, path), files[name] ?? '', 0o600);
  prepare?.(base);
  const plan = chooseAllFixes(await planAudit(await readSite(site, own), objectives));
  const { result, patch: safePatch, runbookPatch: patch } = await writeStatically(plan, options, patchPath);
  const { runbook } = result;
  write(join(base, RUNBOOK_PATCH), patch ?? '');
  const paste = (way: 'forth' | 'back'): string => {
    assert(runbook);
    const env = { PATH: `${base}/bin:${process.env['PATH']}`, HOSTS: far };
    const input = fileCommandsOf(runbook, way);
    return spawnSync('sh', { input, env, encoding: 'utf8', timeout: 20_000 }).stderr;
  };
  const said = [runbook?.preconditions, runbook?.steps.map(({ text, commands }) => [text, ...commands])].flat(2);
  return { site, plan, result, own, far, patch, safePatch, paste, said: said.join('\n') };
}

/**
 * Carries out the runbook and its rollback. Returns the files on the hosts that were changed in between, and a folder
 * with the patched files.
 */
export function expectPasted({ site, own, far, paste, patch, said }: AuditedSite): {
  changed: Files;
  patchedFolder: string;
} {
  const before = [snapshot(own), snapshot(far)] as const;
  const wanted = `${own}-patched`;
  cpSync(own, wanted, { recursive: true });
  const command = /^patch -N -s --dry-run (.*) &&$/m.exec(said)?.[1];
  if (command) expect(spawnSync('sh', ['-c', `patch ${command.replace(own, wanted)}`]).status).toBe(0);
  const patched = Object.entries(site.hosts).flatMap(([path, name]) => {
    const text = readFileSync(join(wanted, name), 'utf8');
    return text === site.files[name] ? [] : [[path, `600 ${text}`] as const];
  });
  expect(patched.length > 0).toBe(patch !== null);
  expect(paste('forth')).toBe('');
  const now = Object.entries(snapshot(far)).filter(([path]) => !/\.(before|after)-\w+$/.test(path));
  expect(Object.fromEntries(now)).toEqual({ ...before[1], ...Object.fromEntries(patched) });
  expect(paste('back')).toBe('');
  expect([snapshot(own), snapshot(far)]).toEqual(before);
  expect(said).not.toContain(SECRET);
  return { changed: Object.fromEntries(patched), patchedFolder: wanted };
}
