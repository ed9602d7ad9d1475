import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa, type Options } from 'execa';
import { withTemporaryFolder } from '../../core/temporary-folder.js';

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const DPKG_STATUS = '/var/lib/dpkg/status';

/**
 * Downloads and unpacks a package of another Debian suite, without installing it and without root. apt gets its own
 * state, cache and source; of the machine's files it only reads the configuration (proxies and the like). `use` gets
 * the folder with the unpacked files, which is removed afterwards.
 * @throws ExecaError when apt-get or dpkg-deb fail.
 */
export async function withUnpackedPackage<T>(
  source: { name: string; suite: string; mirror: string },
  use: (unpacked: string) => Promise<T>,
): Promise<T> {
  return withTemporaryFolder(async (root) => {
    const environment = prepare(root, source);
    const run = { env: { ...environment, LC_ALL: 'C.UTF-8' }, cwd: root, stdin: 'ignore' as const };
    await execa('apt-get', ['--quiet', 'update'], run);
    return use(await unpackPackage(source.name, run));
  });
}

/**
 * Downloads a package into `options.cwd` and unpacks it there. Returns the folder with its files.
 * @throws ExecaError when apt-get or dpkg-deb fail.
 */
export async function unpackPackage(name: string, options: Options & { cwd: string }): Promise<string> {
  await execa('apt-get', ['--quiet', 'download', name], options);
  const archive = (await readdir(options.cwd)).find((file) => file.endsWith('.deb'));
  if (archive === undefined) throw new Error(`apt-get downloaded no ${name}`);
  const unpacked = join(options.cwd, 'unpacked');
  await execa('dpkg-deb', ['--extract', archive, unpacked], options);
  return unpacked;
}

function prepare(root: string, source: { suite: string; mirror: string }): Record<string, string> {
  for (const folder of ['state/lists/partial', 'cache/archives/partial'])
    mkdirSync(join(root, folder), { recursive: true });
  const signedBy = existsSync(KEYRING) ? `[signed-by=${KEYRING}] ` : '';
  writeFileSync(join(root, 'sources.list'), `deb ${signedBy}${source.mirror} ${source.suite} main\n`);
  // apt needs a list of installed packages, whatever its content.
  if (existsSync(DPKG_STATUS)) copyFileSync(DPKG_STATUS, join(root, 'status'));
  else writeFileSync(join(root, 'status'), '');
  const settings = {
    'Dir::State': join(root, 'state'),
    'Dir::State::status': join(root, 'status'),
    'Dir::Cache': join(root, 'cache'),
    'Dir::Etc::sourcelist': join(root, 'sources.list'),
    'Dir::Etc::sourceparts': '/dev/null',
    'Acquire::Languages': 'none',
    // The account that apt otherwise downloads with (_apt) cannot write to this folder.
    'APT::Sandbox::User': 'root',
  };
  const configuration = join(root, 'apt.conf');
  writeFileSync(
    configuration,
    Object.entries(settings)
      .map(([name, value]) => `${name} "${value}";\n`)
      .join(''),
  );
  return { APT_CONFIG: configuration };
}
