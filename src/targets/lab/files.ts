import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import type { Endpoint } from '../../core/http.js';
import { stateDirectory } from '../../core/paths.js';
import { NO_PROXY } from '../../infra/docker/no-proxy.js';
import type { NodeRef } from '../../infra/remote/remote.js';

/** What a lab keeps in the state directory. */
export interface LabFiles {
  folder: string;
  composeFile: string;
  sshConfig: string;
  /** For libpq, with the passwords of `postgres` and `app`. */
  passwordFile: string;
}

/** A host as `ssh` has to know it. */
export interface SshHost extends Endpoint {
  name: string;
  publicKey: string;
}

const labsFolder = (): string => resolve(stateDirectory(), 'labs');

export function filesOf(project: string): LabFiles {
  const folder = join(labsFolder(), project);
  return {
    folder,
    composeFile: join(folder, 'docker-compose.yml'),
    sshConfig: join(folder, 'ssh_config'),
    passwordFile: join(folder, 'pgpass'),
  };
}

/**
 * Starts the folder afresh with a compose project that needs no variable from outside.
 * @param sshPorts By host, where its sshd is published; null where it is not.
 */
export function writeProject(
  { folder, composeFile }: LabFiles,
  variables: Readonly<Record<string, string>>,
  sshPorts: readonly (readonly [host: string, published: string | null])[],
  source: string,
): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const lines = Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(join(folder, '.env'), lines.join(''));
  copyFileSync(join(source, 'docker-compose.yml'), composeFile);
  const serviceOf = (published: string | null) => ({
    environment: NO_PROXY,
    ...(published !== null && { ports: [`${published}:22`] }),
  });
  const services = Object.fromEntries(sshPorts.map(([host, published]) => [host, serviceOf(published)]));
  writeFileSync(join(folder, 'docker-compose.override.yml'), JSON.stringify({ services }));
}

/** Generates the user's key, and returns its public half. */
export async function generateKey({ folder }: LabFiles): Promise<string> {
  const key = join(folder, 'id_ed25519');
  await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'patroni-chaos-lab', '-f', key]);
  return readFileSync(`${key}.pub`, 'utf8').trim();
}

/** Writes the ssh_config, and the only host keys that it accepts. */
export function writeSshConfig({ folder, sshConfig }: LabFiles, hosts: readonly SshHost[]): void {
  writeFileSync(join(folder, 'known_hosts'), hosts.map(({ name, publicKey }) => `${name} ${publicKey}\n`).join(''));
  // ssh expands % in these paths.
  const path = (file: string): string => JSON.stringify(join(folder, file).replaceAll('%', '%%'));
  const blocks = hosts.map(({ name, host, port }) =>
    [
      `Host ${name}`,
      `HostName ${host}`,
      `Port ${port}`,
      `HostKeyAlias ${name}`,
      'User admin',
      `IdentityFile ${path('id_ed25519')}`,
      'IdentitiesOnly yes',
      `UserKnownHostsFile ${path('known_hosts')}`,
      'StrictHostKeyChecking yes',
    ].join('\n  '),
  );
  writeFileSync(sshConfig, `${blocks.join('\n\n')}\n`, { mode: 0o600 });
}

/** Whether a node was one of a lab that has been removed since, with its way in. */
export function isOfRemovedLab(ref: NodeRef): boolean {
  const file = (ref.via === 'kube' && ref.access.kubeconfig) || (ref.via === 'ssh' && ref.config) || '';
  return dirname(dirname(file)) === labsFolder() && !existsSync(file);
}

/** Removes the files of the lab with that run label, if it is one. */
export function forgetLab(run: string): void {
  if (!existsSync(labsFolder())) return;
  for (const project of readdirSync(labsFolder())) {
    const { folder } = filesOf(project);
    const variables = join(folder, '.env');
    const isOwn = existsSync(variables) && readFileSync(variables, 'utf8').includes(`LAB_RUN=${run}\n`);
    if (isOwn) rmSync(folder, { recursive: true, force: true });
  }
}
