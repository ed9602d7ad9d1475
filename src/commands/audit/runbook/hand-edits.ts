import type { FilePart } from '../../../run/change/script/site.js';
import type { Operation, Side } from '../../../scenario/steps/operations.js';
import { grouped } from '../../../verdict/judge/events/grouped.js';
import { formatList } from '../../../cluster/deployment/describe.js';
import type { Edit } from '../../../cluster/deployment/edit.js';
import type { Input } from '../input.js';
import { describeLeftovers, type Leftover } from '../patch/file-edits.js';
import { describeSetting } from '../patch/generators.js';
import { describeEdit } from '../places.js';

/** The edits of files that no command makes: a person does, or the tool that writes the files. */

/** What has to be known of generated files before the first step. */
export function generatorNotes(left: readonly Leftover[]): string[] {
  const notes = left.flatMap(({ generator }) => {
    if (!generator) return [];
    const { name, note = '' } = generator;
    const files = left.flatMap((one) => (one.generator?.name === name && one.at ? one.at.replace(/:\d+$/, '') : []));
    const subject = generator.isRenderer ? `${name} renders` : `It appears that ${name} writes`;
    const text = `${subject} ${formatList(files)}. Its next run would overwrite an edit, so the change belongs in its variables, and no such file is patched or copied. Have the edits ready, but let it run only where a step says so. ${note}`;
    return text.trim();
  });
  return [...new Set(notes)];
}

/** The part of the runbook in which an edit is due. */
export function findPart({ edit, isInitial, generator }: Leftover, operations: readonly Operation[]): FilePart {
  if (edit.of === 'proxy') return 'copy-haproxy';
  return !isInitial || (generator && isSetEarly(edit, operations)) ? 'copy-patroni' : 'bootstrap';
}

/** Whether a dynamic setting is in force before the files change. A tool that runs then must not set it back. */
function isSetEarly(edit: Edit, operations: readonly Operation[]): boolean {
  const copyAt = operations.findIndex((one) => one.do === 'copy-patroni');
  return operations.slice(0, Math.max(copyAt, 0)).some((one) => {
    if (one.do !== 'edit-config') return false;
    return edit.of === 'dynamic' ? one.set.some((pair) => pair.startsWith(`${edit.path.join('.')}=`)) : one.hba;
  });
}

/** The text of one step for each tool, and of one for all other edits. */
export function describeHandEdits(input: Input, left: readonly Leftover[], as: Side): string[] {
  const isForward = as === 'after';
  const texts: string[] = [];
  for (const [name, own] of groupedByTool(left)) {
    const ways = grouped(own, ({ edit, generator = { name } }) => describeSetting(generator, edit));
    const settings = [...ways].map(([how, same]) => {
      const what = formatList([...new Set(same.map(({ edit }) => describeEdit(input, edit)))]);
      if (!isForward) return what;
      const lines = formatList(same.flatMap(({ at, generator }) => (generator?.isRenderer && at) || []));
      return (how.includes(what) ? how : `for ${what}, ${how}`) + (lines && ` (${lines})`);
    });
    const list = settings.join('; ');
    const run = 'Let it write only these files, never redeploy, and check the values on each host.';
    texts.push(isForward ? `Make the change with ${name}: ${list}. ${run}` : `Undo with ${name}: ${list}. ${run}`);
  }
  const byHand = describeLeftovers(
    input,
    left.filter(({ generator }) => !generator),
  ).join('; ');
  if (byHand !== '')
    texts.push(isForward ? `Keep a copy, and edit by hand on each host: ${byHand}.` : `Undo by hand: ${byHand}.`);
  return texts;
}

function groupedByTool(left: readonly Leftover[]): [string, Leftover[]][] {
  const names = new Set(left.flatMap(({ generator }) => generator?.name ?? []));
  return [...names].map((name) => [name, left.filter(({ generator }) => generator?.name === name)]);
}
