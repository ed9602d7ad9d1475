import { execa } from 'execa';
import type { Lab, LabOptions } from '../../../src/lab/lab.js';
import { startCli } from './cli.js';

/** Starts a lab as a user would, runs `work` on it, and removes it. Each test file needs a name of its own. */
export async function withLab<T>(
  { name, unit = 'patroni' }: Pick<LabOptions, 'name'> & Partial<LabOptions>,
  work: (lab: Lab) => Promise<T>,
): Promise<T> {
  const down = () => startCli(['lab', 'down', '--name', name]);
  // A test that was killed has left its lab.
  await down();
  try {
    const { exitCode, stdout, stderr } = await startCli(['lab', 'up', '--name', name, '--unit', unit, '--json']);
    if (exitCode !== 0) throw new Error(`lab up ended with ${exitCode}: ${stderr}`);
    return await work(JSON.parse(stdout) as Lab);
  } finally {
    await down();
  }
}

/** Runs a shell command on a host over SSH, as a user that may `sudo -n`; returns its stdout. */
export async function onHost({ sshConfig }: Lab, host: string, command: string): Promise<string> {
  const login = ['-F', sshConfig, '-o', 'BatchMode=yes', host];
  return (await execa('ssh', [...login, command], { stdin: 'ignore', timeout: 60_000 })).stdout;
}
