import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The released commits. Each has a folder here with files that it wrote itself; they are never edited. */
export const RELEASES: readonly string[] = [
  '0626619',
  '25b2268',
  'c176e661',
  '3b7a5029',
  'a6696469',
  'b14b2d8e',
  '9d1bcd09',
  '16183615',
  '4a6b0fd6',
  '0ee088fb',
  '10c6b741',
  '8f677a18',
  '806aae7a',
  'c45e3fa0',
  '1458ad49',
];

export function storedPath(release: string, file: string): string {
  return fileURLToPath(new URL(`${release}/${file}`, import.meta.url));
}

export function storedJson(release: string, file: string): unknown {
  return JSON.parse(readFileSync(storedPath(release, file), 'utf8'));
}

/** A stored campaign or series, without `downAtEnd`: a round's `writeOutageMs` of null says the same. */
export function readStoredCampaign(release: string, file: string): unknown {
  const text = readFileSync(storedPath(release, file), 'utf8');
  return JSON.parse(text, (key, value: unknown) => (key === 'downAtEnd' ? undefined : value));
}
