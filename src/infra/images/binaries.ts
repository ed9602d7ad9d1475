import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { Cache } from '../../core/cache.js';
import { messageOf, UsageError } from '../../core/errors.js';
import type { ImageTarget } from './build-context.js';
import { isBinary, type Packages } from '../../core/packages.js';
import { readVersionScript, type ImagePart } from './parts.js';

/** The programs that are one file: the images that have each, and how its answer to `--version` begins. */
const BINARIES: Readonly<Record<string, { images: RegExp; banner: string }>> = {
  etcd: { images: /^etcd\b/, banner: 'etcd Version' },
  consul: { images: /^(?:patroni-)?consul\b/, banner: 'Consul v' },
  'vip-manager': { images: /^patroni-consul\b|\.vip-manager/, banner: 'version|vip-manager|v?[0-9]' },
};

export const BINARY_PROGRAMS: readonly string[] = Object.keys(BINARIES);

/** ELF's `e_machine`, with the engine's names. */
const ARCHITECTURES: Readonly<Record<number, string>> = {
  3: '386',
  21: 'ppc64le',
  22: 's390x',
  40: 'arm',
  62: 'amd64',
  183: 'arm64',
  243: 'riscv64',
};
/** What users may have downloaded instead, by its first bytes in hex. */
const OTHER_FORMATS = [
  [/^(?:cffaedfe|cafebabe)/, 'a binary for macOS'],
  [/^4d5a/, 'a binary for Windows'],
  [/^(?:1f8b|504b|fd377a|213c6172|edabeedb)/, 'an archive: unpack it first'],
  [/^2321/, 'a script'],
] as const;

export interface OwnBinary {
  program: string;
  path: string;
}

export function listBinaries({ versions = {} }: Pick<Packages, 'versions'> = {}): OwnBinary[] {
  return Object.entries(versions).flatMap(([program, path]) => (path && isBinary(path) ? [{ program, path }] : []));
}

export function isInImage({ program }: OwnBinary, target: ImageTarget): boolean {
  return BINARIES[program]?.images.test(target) ?? false;
}

/** Why the file cannot run in a container, on that architecture if it is known; null if it may. */
export function findBinaryProblem({ program, path }: OwnBinary, architecture?: string): string | null {
  const expected = `expected a binary of ${program} for Linux${architecture ? ` on ${architecture}` : ''}, got ${path}`;
  let header: Buffer;
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats?.isFile()) return `${expected}, which ${stats ? 'is not a file' : 'does not exist'}`;
    header = summarize(path).header;
  } catch (error) {
    return `${expected}: ${messageOf(error)}`;
  }
  const hex = header.toString('hex');
  if (!hex.startsWith('7f454c46') || header.length < HEADER_BYTES)
    return `${expected}, ${OTHER_FORMATS.find(([start]) => start.test(hex))?.[1] ?? 'which is not a program'}`;
  const isBigEndian = header[5] === 2;
  const own = ARCHITECTURES[isBigEndian ? header.readUInt16BE(18) : header.readUInt16LE(18)] ?? 'another processor';
  return architecture === undefined || own === architecture ? null : `${expected}, a binary for ${own}`;
}

/** The hash of its content. @throws UsageError `VERSION_REFUSED` if it cannot run on that architecture. */
export function hashBinary(binary: OwnBinary, architecture: string): string {
  const problem = findBinaryProblem(binary, architecture);
  if (problem !== null) throw new UsageError(problem, { code: 'VERSION_REFUSED' });
  return summarize(binary.path).hash;
}

/** Puts the user's binary in the place of Debian's. The build fails unless it starts there. */
export function replaceBinary({ program, path }: OwnBinary): ImagePart {
  return {
    lines: [
      `COPY install-binary /opt/versions/`,
      `COPY ${program} /usr/local/bin/`,
      `RUN sh /opt/versions/install-binary ${program} '${BINARIES[program]?.banner ?? ''}'`,
    ],
    files: { [program]: readFileSync(path), 'install-binary': readVersionScript('install-binary') },
  };
}

const HEADER_BYTES = 20;
/** Every run asks for its images, and Consul has more than 100 MB. */
const summaries = new Cache<{ header: Buffer; hash: string }>(8);

function summarize(path: string): { header: Buffer; hash: string } {
  const { size, ctimeMs } = statSync(path);
  return summaries.get(`${size} ${ctimeMs} ${path}`, () => {
    const content = readFileSync(path);
    const header = Buffer.from(content.subarray(0, HEADER_BYTES));
    return { header, hash: createHash('sha256').update(content).digest('hex') };
  });
}
