import { distinctBy } from '../../../core/distinct-by.js';
import type { FileRemark } from '../../../scenario/file/files-say.js';
import type { Row } from '../../../verdict/report/document/model.js';
import { listMistakeRows, listNextSteps, listQuestionRows } from '../../../verdict/report/result/fixes.js';
import { listScopeRows } from '../../../verdict/report/result/remarks.js';
import type { Cell } from '../campaign.js';

type Mistakes = NonNullable<NonNullable<Cell['rounds'][number]['advice']>['mistakes']>;

/** What the user's files say about the rounds, in the lines of a run's result. Each point stands once. */
export function listAdviceRows(cells: readonly Cell[], packageFolder?: string): Row[] {
  const all = cells.flatMap(({ rounds }) => rounds.flatMap(({ advice }) => advice ?? []));
  const mistakes = keepDistinct(cells.flatMap(listMistakes));
  const questions = keepDistinct(all.flatMap((one) => one.questions ?? []));
  return [
    ...mistakes.flatMap(listMistakeRows),
    ...questions.flatMap(listQuestionRows),
    ...listNextSteps(
      mistakes.flatMap(({ fixes = [] }) => fixes),
      questions,
      { packageFolder },
    ),
    ...listScopeRows({
      notTested: mergeRemarks(all.flatMap((one) => one.notTested ?? [])),
      accepted: keepDistinct(all.flatMap((one) => one.accepted ?? [])),
    }),
  ];
}

/** Each round has its own fix of the timers. That of the longest worst case is enough for all. */
function listMistakes({ rounds }: Cell): Mistakes {
  const all = rounds.flatMap(({ advice }) => advice?.mistakes ?? []);
  const findNowMs = ({ fixes = [] }: Mistakes[number]): number =>
    Math.max(0, ...fixes.map(({ outage }) => outage?.nowMs ?? 0));
  const [longest] = all.toSorted((a, b) => findNowMs(b) - findNowMs(a));
  return all.filter((one) => one === longest || findNowMs(one) === 0);
}

/** What several configurations have in common stands once, with the lines of all. */
function mergeRemarks(remarks: readonly FileRemark[]): FileRemark[] {
  return [...Map.groupBy(remarks, ({ text }) => text).values()].flatMap((same) =>
    same.slice(-1).map((last) => ({ ...last, at: [...new Set(same.flatMap(({ at = [] }) => at))] })),
  );
}

function keepDistinct<Item>(items: readonly Item[]): Item[] {
  return distinctBy(items, (item) => JSON.stringify(item));
}
