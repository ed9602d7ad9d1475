import type { Running } from '../../../cluster/components/known-bugs/bug.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { seenBy, type Host } from '../../../targets/inspect/connect.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { ask, Unread } from '../../../targets/inspect/host-files.js';

/** The process's own file comes first, since an upgrade may have replaced the one on the disk. */
const SHOW_VERSION = '{ "/proc/$1/exe" --version || "$2" --version; } 2> /dev/null | head -n 1';

/** The releases of etcd, PgBouncer and vip-manager. Of several it is the newest, since the rules are about what new ones drop. */
export async function readReleases(hosts: readonly Host[]): Promise<Running> {
  const running: Running = {};
  for (const name of ['etcd', 'pgbouncer', 'vip-manager'] as const) {
    const asked = hosts.flatMap((host) =>
      host.programs.filter((one) => one.name === name).map((one) => releaseOf(seenBy(host, one), one)),
    );
    for (const release of await Promise.all(asked))
      if (release !== undefined && isSince(release, running[name] ?? '0')) running[name] = release;
  }
  return running;
}

async function releaseOf(host: Host, { pid, executable, user, enclosure }: HostProgram): Promise<string | undefined> {
  const command = ['sh', '-c', SHOW_VERSION, 'sh', String(enclosure ? 0 : pid), executable];
  const output = await ask(host, command, { user }).catch((error: unknown) => {
    if (error instanceof Unread) return '';
    throw error;
  });
  const [, branch, patch = '.0'] = /(?:version:?|^PgBouncer) v?(\d+\.\d+)(\.\d+)?/i.exec(output) ?? [];
  return branch && `${branch}${patch}`;
}
