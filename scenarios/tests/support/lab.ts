import { join } from 'node:path';
import { execa } from 'execa';
import type { Lab, LabOptions } from '../../../src/targets/lab/lab.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from './cli.js';
import { withReducedLoad } from './reduced-load.js';
import { shellQuoted } from '../../../src/core/shell.js';

type Wanted = Pick<LabOptions, 'name'> & Partial<LabOptions>;

export async function labDown(name: string): Promise<void> {
  await startCli(['lab', 'down', '--name', name]);
}

/** Starts a lab as a user would. Each test file needs a name of its own. */
export async function labUp({ name, shape = 'debian', unit = 'patroni' }: Wanted): Promise<Lab> {
  // A test that was killed has left its lab.
  await labDown(name);
  const options = ['--name', name, '--shape', shape, '--unit', unit, '--json'];
  const { exitCode, stdout, stderr } = await startCli(['lab', 'up', ...options]);
  if (exitCode !== 0) throw new Error(`lab up ended with ${exitCode}: ${stderr}`);
  return JSON.parse(stdout) as Lab;
}

/** Starts a lab, runs `work` on it, and removes it. */
export async function withLab<T>(wanted: Wanted, work: (lab: Lab) => Promise<T>): Promise<T> {
  try {
    return await work(await labUp(wanted));
  } finally {
    await labDown(wanted.name);
  }
}

/** Runs a shell command on a host over SSH, as a user that may `sudo -n`; returns its stdout. */
export async function onHost({ sshConfig }: Lab, host: string, command: string): Promise<string> {
  const login = ['-F', sshConfig, '-o', 'BatchMode=yes', host];
  return (await execa('ssh', [...login, command], { stdin: 'ignore', timeout: 60_000 })).stdout;
}

/** The options that lead to a lab over SSH. */
export function sshOptions({ hosts, sshConfig }: Lab): string[] {
  return ['--ssh', hosts.map(({ name }) => name).join(','), '--ssh-config', sshConfig];
}

/** Starts a drill on a lab, with no engine in reach. */
export function startDrill(
  lab: Lab,
  args: readonly string[],
  consent = lab.cluster,
  state?: string,
): ReturnType<typeof startCli> {
  const options = [...sshOptions(lab), '--allow-faults', consent, '--out', join(REPORTS, lab.name)];
  return startCli([...args, ...options], {
    DOCKER_HOST: 'unix:///no/engine.sock',
    ...(state && { PATRONI_CHAOS_STATE: state }),
  });
}

/** The result of one drill, at a fifth of the usual load. */
export async function drill(lab: Lab, name: string, ...options: string[]): Promise<RunResult> {
  const { stdout, stderr } = await startDrill(lab, ['run', withReducedLoad(name), '--json', ...options]);
  const result = JSON.parse(stdout) as RunResult | { error: unknown };
  if ('error' in result) throw new Error(stderr);
  return result;
}

export function powerOptions({ power }: Lab): string[] {
  // The drill itself has no engine in reach.
  const engine = `DOCKER_HOST=${shellQuoted(process.env['DOCKER_HOST'] ?? '')}`;
  return ['--power-off', `${engine} ${power.off}`, '--power-on', `${engine} ${power.on}`];
}

export function patronictl(lab: Lab, words: string): Promise<string> {
  return onHost(lab, 'db1', `sudo -n patronictl -c "$(pgrep -ax patroni | grep -o '/etc/[^ ]*')" ${words}`);
}

/** A killed unit ends as `failed` if its stop reaches systemd before the end of its process does, else as `inactive`. */
const LEFT = `sudo -n sh -c 'ls -d /run/patroni-chaos 2>/dev/null; nft list tables | grep chaos; ps -eo stat,comm | grep ^T
systemctl is-active etcd haproxy | sed -E "/^active/d; s/^(failed|inactive)/unit down/"
pgrep -x patroni >/dev/null || echo no patroni; true'`;

/** What keeps a lab from being whole and free of faults; nothing once it is. */
export async function troubleOf(lab: Lab): Promise<string[]> {
  const left = await Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, LEFT).catch(() => 'no login')));
  const members = await patronictl(lab, 'list -f tsv').catch(() => '');
  const isWhole = /\tLeader\trunning/.test(members) && members.match(/\tstreaming/g)?.length === 2;
  return [...left.filter(Boolean), ...(isWhole ? [] : [`not whole: ${members}`])];
}

export async function leaderOf(lab: Lab): Promise<string | undefined> {
  return /\t(db\d)\t\S+\tLeader\t/.exec(await patronictl(lab, 'list -f tsv'))?.[1];
}
