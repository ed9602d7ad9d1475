import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { packageRoot } from '../../../core/paths.js';
import { prepareJob } from '../../../run/jobs/prepare.js';
import { resolveChoices } from '../../request/choices.js';
import type { StackOptions } from '../../request/parts.js';
import { planChange, type ChangePlan } from '../plan.js';
import { findBase } from '../revision.js';
import { prepareSide, type Side } from '../side.js';

const GIT_SETTINGS = ['user.name=t', 'user.email=t@example.com', 'protocol.file.allow=always', 'commit.gpgSign=false'];

/** These act in the working directory. */
export function git(...words: string[]): string {
  return execFileSync('git', [...GIT_SETTINGS.flatMap((one) => ['-c', one]), ...words], { stdio: 'pipe' }).toString();
}

export function commit(folder = '.'): void {
  git('-C', folder, 'add', '--all');
  git('-C', folder, 'commit', '--allow-empty', '--message', 'next');
}

export function put(path: string, text: string | Buffer): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

export function edit(path: string, from: string | RegExp, to: string): void {
  const text = readFileSync(path, 'utf8');
  if (text.replace(from, to) === text) throw new Error(`${path} has no ${String(from)}`);
  put(path, text.replace(from, to));
}

export function editNodes(from: string, to: string, folder = 'cluster'): void {
  for (const name of ['db1', 'db2', 'db3']) edit(`${folder}/${name}.yml`, from, to);
}

export function dropSync(): void {
  editNodes('synchronous_mode: true\n    synchronous_mode_strict: true', 'synchronous_mode: false');
}

export function link(path: string, target: string): void {
  rmSync(path, { force: true });
  symlinkSync(target, path);
}

/** Until the test ends, the working directory is a repository whose branch main has the sample in `cluster`. */
export function enterRepository(): void {
  const [outer, folder] = [process.cwd(), realpathSync(mkdtempSync(join(tmpdir(), 'change-')))];
  onTestFinished(() => {
    process.chdir(outer);
    rmSync(folder, { recursive: true });
  });
  cpSync(join(packageRoot(), 'compose/examples/audit'), join(folder, 'shop/cluster'), { recursive: true });
  process.chdir(join(folder, 'shop'));
  put('cluster/on-start.sh', '#!/bin/sh\necho started\n');
  put('app/main.py', 'print(1)\n');
  put(
    'mine.yaml',
    'name: mine\nsteps: [{ fault: stop, target: leader, hold: 5s }]\nexpect: { leader: any, writeOutage: any }\n',
  );
  put('.gitignore', '*.env\nreports\n');
  git('init', '--initial-branch', 'main');
  commit();
}

export interface Question extends StackOptions {
  scenarios?: string[];
}

/** Prepares the files of the working directory. No program checks them, so it needs no engine. */
export function prepare({ scenarios = ['leader-kill'], ...options }: Question = {}): Promise<Side> {
  return prepareSide(async () => {
    const resolved = await resolveChoices({ config: ['cluster'], ...options }, { check: () => Promise.resolve() });
    const choices = { ...resolved, out: 'reports' };
    return { choices, jobs: await Array.fromAsync(scenarios, (name) => prepareJob(name, choices)) };
  });
}

export async function plan(against = 'main', question: Question = {}): Promise<ChangePlan> {
  const { scenarios: _scenarios, config = ['cluster'], ...others } = question;
  const stack = { ...others, config };
  const base = await findBase(against, stack.config);
  return planChange(base, await prepare(question), { stack, outputs: ['reports', 'cluster/reports'] });
}
