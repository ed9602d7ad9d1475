import type { Cluster } from '../../cluster/components/cluster.js';
import { timeout } from '../../core/timeouts.js';
import type { Engine } from '../../infra/docker/engine.js';
import { runCommand } from '../../infra/docker/exec.js';
import { listBinaries } from '../../infra/images/binaries.js';
import type { Packages } from '../../core/packages.js';
import { containerIdOf } from '../../infra/remote/docker.js';

/** The versions of a stack, with those of the user's binaries that have no API to ask, such as vip-manager. */
export async function addBinaryVersions(
  { docker }: Engine,
  cluster: Cluster,
  packages: Packages | undefined,
): Promise<Cluster['versions']> {
  const versions = { ...cluster.versions };
  for (const { program } of listBinaries(packages)) {
    for (const node of cluster.nodes) {
      if (program in versions) break;
      const options = { timeoutMs: timeout('helperContainer') };
      const { exitCode, stdout } = await runCommand(docker, containerIdOf(node), [program, '--version'], options);
      // A build from source may state a word, such as "master".
      const [firstLine = ''] = stdout.trim().split('\n');
      if (exitCode === 0) versions[program] = firstLine.replace(/^.*\s/, '').replace(/^v(?=\d)/, '');
    }
  }
  return versions;
}
