import type { FilePart } from '../../run/rehearsal/script/site.js';
import type { Side } from '../../scenario/steps/operations.js';
import { formatList } from '../../core/words.js';
import type { Input } from '../../deployment/input/input.js';
import { describeLeftovers, type Leftover } from '../patch/file-edits.js';
import { describeSetting } from '../patch/generators.js';
import { describeEdit } from '../../deployment/input/places.js';
import { isInCompose } from './compose-site.js';
import { listNodePaths, listProxies } from './copies.js';

/** The edits of files that no command makes: a person does, or the tool that writes the files. */

/** What has to be known of generated files before the first step. */
export function generatorNotes(left: readonly Leftover[]): string[] {
  const notes = left.flatMap(({ generator }) => {
    if (!generator) return [];
    const { name, note = '' } = generator;
    const files = left.flatMap((one) => (one.generator?.name === name && one.at ? one.at.replace(/:\d+$/, '') : []));
    const subject = generator.isRenderer ? `${name} renders` : `It appears that ${name} writes`;
    const text = `${subject} ${formatList(files)}. Its next run would overwrite an edit, so the change belongs in its variables too. Keep it from running until the last step is done, since it may reload or restart a program at the wrong time. ${note}`;
    return text.trim();
  });
  return [...new Set(notes)];
}

/** The part of the runbook in which an edit is due. */
export function findPart({ edit, isInitial }: Leftover): FilePart {
  if (edit.of === 'proxy') return 'copy-haproxy';
  return isInitial ? 'bootstrap' : 'copy-patroni';
}

/** Returns the edits of generated files as a person makes them on the hosts, each with its path there. */
function describeOnHosts(input: Input, left: readonly Leftover[]): string {
  const nodes = [...(input.imported?.deployment.nodes.files.keys() ?? [])];
  const ofPatroni = nodes.flatMap((node) => listNodePaths(input, node));
  const ofProxies = listProxies(input).flatMap(({ files }) => files);
  const texts = left.map(({ edit, at }) => {
    const paths = (edit.of === 'proxy' ? ofProxies : ofPatroni).map(({ path }) => `\`${path}\``);
    // A file that was read on its host has its place there.
    return `${describeEdit(input, edit)}, in ${input.imported?.source.hosts ? at : formatList(paths)}`;
  });
  return [...new Set(texts)].join('; ');
}

/** The text of one step for each tool, and of one for all other edits. */
export function describeHandEdits(input: Input, left: readonly Leftover[], as: Side): string[] {
  const isForward = as === 'after';
  const texts: string[] = [];
  for (const [name, own] of groupedByTool(left)) {
    const ways = Map.groupBy(own, ({ edit, generator = { name } }) => describeSetting(generator, edit));
    const settings = [...ways].map(([how, same]) => {
      const what = formatList(same.map(({ edit }) => describeEdit(input, edit)));
      if (!isForward) return what;
      const lines = formatList(same.flatMap(({ at, generator }) => (generator?.isRenderer && at) || []));
      return (how.includes(what) ? how : `for ${what}, ${how}`) + (lines && ` (${lines})`);
    });
    const list = settings.join('; ');
    const onHosts = isInCompose(input)
      ? ''
      : describeOnHosts(
          input,
          own.filter(({ isInitial }) => !isInitial),
        );
    const then = isForward ? 'Then keep a copy, and edit by hand on the hosts' : 'Then undo by hand on the hosts';
    const text = `${isForward ? 'Make' : 'Undo'} the change in the sources of ${name}, without running it: ${list}.`;
    texts.push(onHosts === '' ? text : `${text} ${then}: ${onHosts}.`);
  }
  const byHand = describeLeftovers(
    input,
    left.filter(({ generator }) => !generator),
  ).join('; ');
  if (byHand !== '')
    texts.push(
      isForward
        ? `Keep a copy, and edit by hand${isInCompose(input) ? '' : ' on each host'}: ${byHand}.`
        : `Undo by hand: ${byHand}.`,
    );
  return texts;
}

function groupedByTool(left: readonly Leftover[]): [string, Leftover[]][] {
  const names = new Set(left.flatMap(({ generator }) => generator?.name ?? []));
  return [...names].map((name) => [name, left.filter(({ generator }) => generator?.name === name)]);
}
