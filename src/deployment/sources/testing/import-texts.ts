import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { importStack, type ImportedStack, type Sources } from '../import-stack.js';

type Texts = Readonly<Record<string, string>>;

export function importTexts(texts: Texts): Promise<ImportedStack> {
  return withSources(texts, importStack);
}

/** Gives files by their names: `*.env`, `*.cfg` and `*.ini` as what they are, all others, or their folders, as `--patroni`. */
export async function withSources<T>(texts: Texts, read: (sources: Sources) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'import-'));
  try {
    for (const [name, text] of Object.entries(texts)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
    }
    const paths = Object.keys(texts).map((name) => join(directory, name.replace(/\/.*/, '')));
    const envFile = paths.filter((path) => path.endsWith('.env'));
    const [haproxy, pgbouncer] = ['.cfg', '.ini'].map((ending) => paths.find((path) => path.endsWith(ending)));
    return await read({ patroni: paths.filter((path) => !/\.(env|cfg|ini)$/.test(path)), envFile, haproxy, pgbouncer });
  } finally {
    rmSync(directory, { recursive: true });
  }
}
