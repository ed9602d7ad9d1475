import { statfsSync } from 'node:fs';
import { chmod, readFile } from 'node:fs/promises';
import { freemem } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError } from '../../core/errors.js';
import { readMounts, type Mount } from '../../core/mounts.js';
import { findProgram } from '../../core/programs.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { timeout } from '../../core/timeouts.js';
import { namedMirror } from '../images/mirror.js';
import type { Suite } from '../../core/packages.js';
import { aptProxy } from '../images/proxies.js';
import type { Host } from './host.js';
import { installPackages } from './packages.js';
import { unpackPackage } from './throwaway-apt.js';

const DEBIAN_ARCHIVE = 'http://archive.debian.org/debian';
const MMDEBSTRAP_PACKAGES = ['mmdebstrap', 'debian-archive-keyring'];
const SHARED_MEMORY = '/dev/shm';
/** The files, apt's downloads and the archive together take about half of this. */
const NEEDED_BYTES = 1024 ** 3;

interface ArchiveOptions {
  suite: Suite;
  info: (line: string) => void;
  signal?: AbortSignal | undefined;
  isSetup?: boolean;
}

/**
 * Makes the files of a base image with mmdebstrap, as a tar archive. Needs no registry. Only set-up installs mmdebstrap.
 * @throws EnvironmentError `INSTALL_*` as `installPackages`, `MMDEBSTRAP_MISSING`; ExecaError when mmdebstrap fails.
 */
export async function makeBaseArchive(host: Host, { suite, info, signal, isSetup }: ArchiveOptions): Promise<Buffer> {
  if (isSetup && host.mayInstall && findProgram('mmdebstrap') === null)
    await installPackages(host, { packages: MMDEBSTRAP_PACKAGES, what: 'mmdebstrap' }, info);
  const named = namedMirror();
  const own = host.mirror === undefined ? 'its default mirror' : "this machine's mirror";
  info(`mmdebstrap ${suite}, from ${named ?? own}`);
  return withMmdebstrap(signal, (program) =>
    runMmdebstrap(program, { ...host, mirror: named ?? host.mirror }, suite, signal).catch((error: unknown) => {
      if (suite !== 'bullseye' || signal?.aborted) throw error;
      info(`that failed; Debian 11 is leaving the mirrors, so trying ${DEBIAN_ARCHIVE}`);
      return runMmdebstrap(program, { ...host, mirror: DEBIAN_ARCHIVE }, suite, signal);
    }),
  );
}

/** Unpacks a missing mmdebstrap into a temporary folder. That installs nothing, and works while apt is busy. */
function withMmdebstrap(signal: AbortSignal | undefined, use: (program: string) => Promise<Buffer>): Promise<Buffer> {
  if (findProgram('mmdebstrap') !== null) return use('mmdebstrap');
  return withTemporaryFolder(async (cwd) => {
    const options = { cwd, ...(signal && { cancelSignal: signal }) };
    const unpacked = await unpackPackage('mmdebstrap', options).catch((cause: unknown) => {
      throw new EnvironmentError('the base image cannot be pulled, and building it needs mmdebstrap', {
        code: 'MMDEBSTRAP_MISSING',
        hint:
          process.platform === 'linux'
            ? `If the registry needs a login, run \`docker login\`. Otherwise, on Debian or Ubuntu: apt-get install ${MMDEBSTRAP_PACKAGES.join(' ')}`
            : 'If the registry needs a login, run `docker login`. Otherwise check the proxy settings of your engine.',
        cause,
      });
    });
    return use(join(unpacked, 'usr/bin/mmdebstrap'));
  });
}

function runMmdebstrap(program: string, host: Host, suite: Suite, signal: AbortSignal | undefined): Promise<Buffer> {
  // On a disk, dpkg waits for every file to be written, which takes a third of the time.
  const inMemory = host.isRoot && process.env['TMPDIR'] === undefined && canHoldRoot(readMounts(), freeBytes());
  const make = async (folder: string) => {
    const archive = join(folder, 'base.tar');
    const proxy = await aptProxy();
    // apt downloads as another user.
    if (inMemory) await chmod(folder, 0o755);
    // mmdebstrap stops only if its children get the signal too. timeout(1) passes it on to all of them.
    const limited = ['--verbose', `${timeout('imageBuild') / 1000}s`, program];
    await execa('timeout', [...limited, ...argumentsFor(suite, archive, host.mirror)], {
      env: { ...(proxy !== '' && { http_proxy: proxy }), ...(inMemory && { TMPDIR: folder }) },
      stdin: 'ignore',
      ...(signal && { cancelSignal: signal }),
    });
    return readFile(archive);
  };
  return withTemporaryFolder(make, inMemory ? SHARED_MEMORY : undefined);
}

function argumentsFor(suite: Suite, archive: string, mirror: string | undefined): string[] {
  return [
    '--variant=minbase',
    // These packages need no /dev, /proc or /sys. So an interrupted run cannot leave them mounted.
    '--skip=chroot/mount',
    // As compose/images/debian/apt.conf: the lists of a testing release expire, also on a mirror that is a snapshot.
    '--aptopt=Acquire::Check-Valid-Until "false"',
    // With an https mirror, apt in the image needs the CA certificates.
    ...(mirror?.startsWith('https:') ? ['--include=ca-certificates'] : []),
    suite,
    archive,
    ...(mirror === undefined ? [] : [mirror]),
  ];
}

/** Whether Debian can be installed in /dev/shm: its scripts run programs there, and write to its /dev/null. */
export function canHoldRoot(mounts: readonly Mount[], free: number): boolean {
  const mount = mounts.findLast(({ path }) => path === SHARED_MEMORY);
  const isRestricted = mount?.options.some((option) => ['ro', 'noexec', 'nodev'].includes(option));
  return mount?.type === 'tmpfs' && !isRestricted && free >= NEEDED_BYTES;
}

/** The size of a tmpfs is only a limit; the memory has to be there too. */
function freeBytes(): number {
  try {
    const { bavail, bsize } = statfsSync(SHARED_MEMORY);
    return Math.min(bavail * bsize, freemem(), process.availableMemory());
  } catch {
    return 0;
  }
}
