import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { importStack, type ImportedStack } from '../import-stack.js';

/** Imports files by their names: `*.env` are env files, and all others, or their folders, are given as `--patroni`. */
export async function importTexts(texts: Readonly<Record<string, string>>): Promise<ImportedStack> {
  const directory = mkdtempSync(join(tmpdir(), 'import-'));
  try {
    for (const [name, text] of Object.entries(texts)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
    }
    const paths = Object.keys(texts).map((name) => join(directory, name.replace(/\/.*/, '')));
    const envFile = paths.filter((path) => path.endsWith('.env'));
    return await importStack({ patroni: paths.filter((path) => !envFile.includes(path)), envFile });
  } finally {
    rmSync(directory, { recursive: true });
  }
}
