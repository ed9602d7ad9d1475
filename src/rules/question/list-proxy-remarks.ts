import type { FileRemark } from '../../scenario/file/files-say.js';
import { pooledReads } from '../kinds/pooled-reads.js';
import { listBlamedLines } from './blamed-lines.js';
import type { Question } from './question.js';

/**
 * Returns what the user's proxies can do that no verdict holds against them. Whether a run sees reads on a promoted
 * node depends on the replica that PgBouncer happens to be connected to.
 */
export function listProxyRemarks(question: Question): FileRemark[] {
  const warning = question.warnings.find(({ about }) => about === pooledReads.name);
  const promotes = question.failure.situations.some((one) => one === 'leader-gone' || one === 'handover');
  if (!warning || warning.accepted !== undefined || !promotes) return [];
  const text = `${warning.title}. To end them, give each server of HAProxy's port for reads \`on-marked-down shutdown-sessions\`.`;
  return [{ rule: warning.about, text, at: listBlamedLines(warning, question) }];
}
