import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { packageRoot } from '../../../src/core/paths.js';
import { readHost } from '../../../src/infra/setup/host.js';
import { installPackages } from '../../../src/infra/setup/packages.js';
import { condaPrefix } from './conda.js';

const SCRIPTS = join(import.meta.dirname, 'rootless');
const DEBIAN = ['rootlesskit', 'slirp4netns', 'uidmap', 'catatonit', 'dbus-user-session', 'systemd'];

interface MachineOptions {
  /** Loaded from the engine of this machine. */
  images: readonly string[];
  /** For the user's commands and for the user's engine. */
  environment: Readonly<Record<string, string>>;
  nameServer: string;
}

/** Starts a machine with cgroup v2 whose ordinary user has that engine. It ends with `stop`, or with this process. */
export async function startRootless(engine: 'docker' | 'podman', { images, environment, nameServer }: MachineOptions) {
  const { failed } = await execa('dpkg', ['--status', ...DEBIAN], { reject: false });
  if (failed) await installPackages(readHost(), { packages: DEBIAN, what: 'rootless engines' }, () => undefined);
  const plugins = '{{range .ClientInfo.Plugins}}{{if eq .Name "compose"}}{{.Path}}{{end}}{{end}}';
  const env = {
    CHECKOUT: packageRoot(),
    COMPOSE_PLUGIN: (await execa('docker', ['info', '--format', plugins])).stdout,
    PODMAN: engine === 'podman' ? await condaPrefix('podman', ['podman=5', 'aardvark-dns']) : '',
    NAME_SERVER: nameServer,
    VARIABLES: Object.entries(environment)
      .map(([name, value]) => `${name}=${value}`)
      .join('\n'),
  };
  // Not killed with this process: it has to clean up once its input has ended.
  const machine = execa(join(SCRIPTS, 'machine'), [engine], { env, reject: false, cleanup: false, detached: true });
  const first = await createInterface(machine.stdout)[Symbol.asyncIterator]().next();
  const pid = /^ready (\d+)$/.exec(String(first.value))?.[1];
  if (pid === undefined) throw new Error(`rootless ${engine} did not start: ${(await machine).stderr}`);

  const login = join(SCRIPTS, 'login');
  /** Runs a command as the user, in the user's home. */
  const run = (command: readonly string[], input = '') => execa(login, [pid, ...command], { reject: false, input });
  await execa('docker', ['save', ...images], { buffer: false }).pipe(login, [pid, 'docker', 'load']);
  return {
    run,
    cli: (...args: string[]) => run(['node', '/run/checkout/dist/cli/main.js', ...args]),
    stop: async (): Promise<void> => {
      machine.stdin.end();
      const { exitCode, stderr } = await machine;
      if (exitCode !== 0) throw new Error(`rootless ${engine} was not removed: ${stderr}`);
    },
  };
}
