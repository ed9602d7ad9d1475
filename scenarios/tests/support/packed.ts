import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../../src/core/paths.js';

export interface Packed {
  filename: string;
  files: { path: string }[];
}

/** Runs a command in a user's project, outside this run of vitest. */
export function runIn(project: string, command: string, ...args: string[]) {
  const env = { NO_COLOR: '1', NODE_OPTIONS: '', VITEST: '' };
  return execa(command, args, { cwd: project, reject: false, all: true, env });
}

/** Packs this package, and installs it with `others` into an empty folder. */
export async function installPacked(project: string, ...others: string[]): Promise<Packed> {
  const { stdout } = await execa('npm', ['pack', '--json', '--pack-destination', project], { cwd: packageRoot() });
  // Output of `prepare` may come before.
  const [packed] = JSON.parse(stdout.slice(stdout.indexOf('[\n'))) as [Packed];
  writeFileSync(join(project, 'package.json'), '{ "type": "module", "private": true }');
  const install = await runIn(project, 'npm', 'install', '--no-audit', '--no-fund', `./${packed.filename}`, ...others);
  if (install.failed) throw new Error(install.all);
  return packed;
}
