import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { findRouteEnd } from '../../verdict/explain/outage-end.js';
import { parseResult } from '../../verdict/report/run-index/parse.js';

interface StoredRound {
  directory: string;
  verdict: string;
  harnessVersion?: string | undefined;
  leader: { before: string | null; after: string | null };
}

/**
 * Up to 0.14.0, a campaign stored an outage that our heal had ended as a length. Only the round's own run.json tells.
 * A round that passed with a new leader needs no such look.
 */
export async function mayHideOpenOutage(rounds: readonly StoredRound[], directory: string): Promise<boolean> {
  for (const { harnessVersion = '0', verdict, leader, directory: folder } of rounds) {
    if (isSince(harnessVersion, '0.14.1') || (verdict === 'pass' && leader.before !== leader.after)) continue;
    const parsed = parseResult(await readFile(join(directory, folder, 'run.json'), 'utf8').catch(() => ''));
    if (!('result' in parsed) || findRouteEnd(parsed.result) !== undefined) return true;
  }
  return false;
}
