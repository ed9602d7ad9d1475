import { sectionsOf } from '../../../cluster/components/haproxy/config-file.js';
import type { Launch } from '../../../cluster/source/source.js';
import { servesDatabase } from './collect.js';

/** What a file that no project deploys tells of HAProxy. */

interface LooseFile {
  kind: string;
  path: string;
  text: string;
}

export function isHaproxy({ program }: Pick<Launch, 'program'>): boolean {
  return program === 'haproxy';
}

/** Returns the hosts of its `server` lines; undefined if it is not HAProxy's file. */
export function listServerHosts({ kind, text }: LooseFile): string[] | undefined {
  if (kind !== 'haproxy') return undefined;
  return sectionsOf(text)
    .flatMap(({ lines }) => lines)
    .flatMap(({ words: [keyword, , address = ''] }) => (keyword === 'server' ? address.replace(/:\d+$/, '') : []));
}

/** Whether it is the file of an HAProxy that serves no database. */
export function isOfOtherService(file: LooseFile): boolean {
  return file.kind === 'haproxy' && !servesDatabase([file]);
}
