import { CLUSTER_OPTION } from '../../cluster/source/facts.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';
import { formatList } from '../../core/words.js';
import { formatBlock, formatRoute } from '../../deployment/answer-block.js';
import { findHostName, tabulateImport } from '../../deployment/sources/table/tabulate.js';
import type { FileDoubt } from '../../scenario/file/files-say.js';
import { showsIn, wouldFail } from '../weigh/failure.js';
import type { Alternatives } from '../weigh/standard.js';
import type { Question } from './question.js';
import type { ClusterTable } from '../../cluster/topology/cluster-table.js';
import type { OpenEdge } from '../../deployment/graph.js';
import { HBA } from '../../deployment/proxy-logins.js';
import { isOfTable } from '../weigh/few-values.js';

/**
 * Returns one question for all guesses that can turn the verdict. `doubts` are those of the guesses that are differences
 * of the twin anyway.
 */
export function askAboutGuesses(doubts: readonly FileDoubt[], question: Question): FileDoubt[] {
  const { standard, asked, input, warnings, failure } = question;
  const all = (standard.alternatives ?? []).filter(
    ({ subject, option, objective }) => subject && isOfTable(option) && asked.includes(objective),
  );
  const turning = all.filter(({ text }) => text !== undefined);
  const longer = failure.situations.includes('leader-gone') ? all.filter(({ longer: one }) => one !== undefined) : [];
  if (!input.imported || doubts.length + turning.length + longer.length === 0) return [...doubts];
  const affects = [...new Set([...doubts.flatMap((one) => one.affects), ...turning.map(({ objective }) => objective)])];
  const isOnlyLonger = doubts.length + turning.length === 0;
  const open = isOnlyLonger ? longer : turning;
  const table = tabulateImport(input.imported);
  const edges = describeEdges(input.imported.deployment.openEdges, table);
  const others = open.length > 0 || edges[0] ? describeAlternatives(open) : doubts.map(({ reason }) => reason);
  const reasons = [...others, ...edges];
  const subjects = formatList(open.flatMap(({ subject }) => subject ?? []));
  const reason = [subjects && `Your files do not tell ${subjects}.`, ...reasons].filter(Boolean).join(' ');
  const file = input.answersFile ?? ANSWERS_FILE;
  const verb = input.imported.source.stated ? `put it in place of the one in ${file}` : `add it to ${file}`;
  const otherRoutes = open
    .flatMap(({ routes = [] }) => routes)
    .filter(({ writes }) => formatRoute(writes) !== formatRoute(table.writes))
    .map(({ writes, reads }) => `  # or writes: ${formatRoute(writes)}\n  #    reads: ${formatRoute(reads)}`);
  const line = [formatBlock(table), ...new Set(otherRoutes)].join('\n');
  const ifSo = { text: `Correct this block, and ${verb}:`, line };
  const ifNot = { text: 'If an address is wrong, correct its line. Nothing connects there.' };
  // A certain miss stands whatever the guess has added to the outage.
  const isMissed = warnings.some((one) => !one.restsOn && wouldFail(one, 'rto', standard, [failure]));
  const ofWarnings = warnings
    .filter(({ restsOn }) => !isMissed && restsOn?.option === CLUSTER_OPTION)
    .flatMap(({ symptoms = [] }) => symptoms.filter((one) => showsIn(failure, one)).map(({ harm }) => harm));
  return [
    {
      reason,
      step: `To settle that, add to ${file} the block that \`patroni-chaos validate --print-cluster\` prints.`,
      questions: [{ text: `Which hosts and routes has your cluster? ${reason}`, ifSo, ...(edges[0] && { ifNot }) }],
      affects: isOnlyLonger ? ['rto'] : affects,
      ...(isOnlyLonger && { addsMs: Math.max(...longer.map((one) => one.longer?.ms ?? 0)) }),
      mayCause: [...new Set([...doubts.flatMap(({ mayCause }) => mayCause), ...ofWarnings])],
    },
  ];
}

/** One sentence for each guess. */
function describeAlternatives(open: readonly Alternatives[]): string[] {
  return [...Map.groupBy(open, ({ subject }) => subject).values()].flatMap((same) => {
    const { text, longer } = same.find(({ objective }) => objective === 'rto') ?? same[0] ?? {};
    return text ?? longer?.text ?? [];
  });
}

/** One sentence for each address that no file gives to a host, with the lines on both sides. */
function describeEdges(edges: readonly OpenEdge[], { hosts }: ClusterTable): string[] {
  return [...Map.groupBy(edges, ({ address }) => address)].map(([address, same]) => {
    const meant = formatList(same.flatMap(({ to }) => to.map((id) => findHostName(hosts, id))));
    const known = formatList(
      same.flatMap(({ listeners }) => listeners.map((one) => one.address + (one.at ? ` (${one.at})` : ''))),
    );
    const lines = formatList(same.map(({ at }) => at));
    if (same[0]?.service === HBA) return `Is ${meant} at ${address}, from which pg_hba admits applications (${lines})?`;
    return `Does ${address} (${lines}) lead to ${meant}? Your files have ${known || 'no address'} for that.`;
  });
}
