import { UNFREEZING_FILTER } from '../../cluster/components/haproxy/freezing.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';
import { describeAddedFilter, findFilteredPort } from '../../deployment/input/added-filter.js';
import { listLines } from '../../deployment/input/list-lines.js';
import type { FileRemark } from '../../scenario/file/files-say.js';
import { pooledReads } from '../kinds/pooled-reads.js';
import { listBlamedLines } from './blamed-lines.js';
import type { Question } from './question.js';

/** Returns what the user's proxies can do that no verdict holds against them. */
export function listProxyRemarks(question: Question): FileRemark[] {
  return [...listOfFilter(question), ...listOfPooledReads(question)];
}

function listOfFilter({ input }: Question): FileRemark[] {
  const port = findFilteredPort(input);
  if (!port) return [];
  const step = input.imported
    ? `add \`--running haproxy: X.Y.Z\` to ${input.answersFile ?? ANSWERS_FILE}`
    : 'import your files with `--running haproxy=X.Y.Z`';
  const text = `Frozen connections: we added \`filter ${UNFREEZING_FILTER}\`.`;
  const at = listLines(input, { of: 'proxy', port, option: 'on-marked-down' });
  return [{ text, detail: describeAddedFilter(step), at }];
}

/** Whether a run sees such reads depends on the replica that PgBouncer happens to be connected to. */
function listOfPooledReads(question: Question): FileRemark[] {
  const warning = question.warnings.find(({ about }) => about === pooledReads.name);
  const promotes = question.failure.situations.some((one) => one === 'leader-gone' || one === 'handover');
  if (!warning || warning.accepted !== undefined || !promotes) return [];
  const text = `${warning.title}. To end them, give each server of HAProxy's port for reads \`on-marked-down shutdown-sessions\`.`;
  return [{ rule: warning.about, text, at: listBlamedLines(warning, question) }];
}
