import { encodeLossless } from '../../../core/user-text.js';
import { grouped } from '../../../verdict/judge/events/grouped.js';
import { formatList } from '../../../verdict/rules/describe.js';
import type { Edit } from '../../../verdict/rules/edit.js';
import type { Operation, Side } from '../../../scenario/steps/operations.js';
import { describeLeftovers, type Leftover } from '../patch/file-edits.js';
import { describeSetting } from '../patch/generators.js';
import { describeEdit } from '../places.js';
import { chained, compareCommand, copiesOf, copyCommand, localWord, restoreCommand, type Copy } from './copies.js';
import type { Instruction, Setup } from './instructions.js';
import { changesOnHosts, editCommand, restoreOnHost } from './on-hosts.js';

/** The steps that change the user's files: by a patch, by the tool that writes them, or by hand. */

const UNCHANGED = 'It stops at a file that has changed since the audit, and leaves that as it is.';

function say(text: string, commands: string[] = []): Instruction {
  return { text, commands };
}

function copiesFor({ input, files }: Setup): Copy[] {
  return input.imported?.read.hosts ? [] : copiesOf(input, files);
}

/** What has to be known of generated files before the first step. */
export function generatorNotes({ left }: Setup): string[] {
  const notes = left.flatMap(({ generator }) => {
    if (!generator) return [];
    const { name, note = '' } = generator;
    const files = left.flatMap((one) => (one.generator?.name === name && one.at ? one.at.replace(/:\d+$/, '') : []));
    const text = `By the look of it, ${name} writes ${formatList(files)}. Its next run would take an edit out again, so the change belongs in its variables, and no such file is patched or copied. Have the edits ready, but let it run only where a step says so. ${note}`;
    return text.trim();
  });
  return [...new Set(notes)];
}

/** The check that each guess of a host and a path is right, before anything is changed. */
export function compareSteps(setup: Setup): Instruction[] {
  const text =
    "Check that the hosts have exactly the audited files. A member's name stands for its host, and the paths are " +
    'guesses: put in your own, in later steps too. Where a file differs, such as a template or one without its ' +
    'passwords, leave out its lines, and make the edits of the patch on that host.';
  return chained(copiesFor(setup).map(compareCommand)).map((command) => say(text, [command]));
}

/** Patches the audited files where they are, or takes the patch back. */
export function patchSteps({ input, files, backup }: Setup, patchCommand: string | null, as: Side): Instruction[] {
  const hosts = input.imported?.read.hosts;
  if (hosts) {
    const changes = changesOnHosts(files, hosts);
    if (changes.length === 0) return [];
    const restores = changes.map((one) => restoreOnHost(one, backup));
    if (as === 'before') return [say('Put the old files back.', restores)];
    const edits = chained(changes.map((one) => editCommand(one, backup)));
    return [say(`Back up the files on the hosts, and edit them. ${UNCHANGED} Reload nothing yet.`, edits)];
  }
  if (patchCommand === null) return [];
  const changed = files.changed();
  if (as === 'before') {
    const moves = changed.map(({ path }) => `mv ${localWord(`${path}.${backup}`)} ${localWord(path)}`);
    return [say('Take the patch out of the audited files.', moves)];
  }
  // The patch counts lines. A checksum would tell more than a size, also to someone who guesses the files' passwords.
  const size = changed.reduce((sum, { before }) => sum + encodeLossless(before).length, 0);
  const isUnchanged = `test $(cat ${changed.map(({ path }) => localWord(path)).join(' ')} | wc -c) -eq ${size}`;
  const text = `Patch the files that were audited. The old ones stay beside them as \`*.${backup}\`, with their passwords. If this patches nothing, the files have changed: audit them again.`;
  return [say(text, chained([isUnchanged, patchCommand.replace('patch ', `patch -N -r - -b -z .${backup} `)]))];
}

/** The steps that bring the files of Patroni, or of HAProxy, to that side on their hosts. */
export function fileSteps({ do: kind, as }: Operation & { as: Side }, setup: Setup): Instruction[] {
  const isOfProxy = kind === 'copy-haproxy';
  const own = setup.left.filter(({ edit }) => (edit.of === 'proxy') === isOfProxy);
  const left = own.filter((one) => !one.isInitial || (one.generator && isSetEarly(one.edit, setup)));
  const copies = copiesFor(setup).filter((copy) => copy.isOfProxy === isOfProxy);
  const steps = stepsOf({ copies, left }, setup, as);
  return isOfProxy ? steps : steps.map(({ text, commands }) => say(`${text} Reload nothing yourself yet.`, commands));
}

/**
 * The steps for `bootstrap.dcs`, which no operation needs. They come last, since a tool may also write those values to
 * the running cluster.
 */
export function initialSteps(setup: Setup, as: Side): Instruction[] {
  const isCopied = setup.operations.some((one) => one.do === 'copy-patroni');
  const copies = copiesFor(setup).filter(({ isOfProxy }) => !isOfProxy && !isCopied);
  const left = setup.left.filter((one) => one.isInitial && !(one.generator && isSetEarly(one.edit, setup)));
  const why = 'This is for `bootstrap.dcs`, which only a new cluster reads.';
  return stepsOf({ copies, left }, setup, as).map(({ text, commands }) => say(`${text} ${why}`, commands));
}

/** Whether a dynamic setting is in force before the files change. A tool that runs then must not set it back. */
function isSetEarly(edit: Edit, { operations }: Setup): boolean {
  const copyAt = operations.findIndex((one) => one.do === 'copy-patroni');
  return operations.slice(0, Math.max(copyAt, 0)).some((one) => {
    if (one.do !== 'edit-config') return false;
    return edit.of === 'dynamic' ? one.set.some((pair) => pair.startsWith(`${edit.path.join('.')}=`)) : one.hba;
  });
}

function stepsOf({ copies, left }: { copies: Copy[]; left: Leftover[] }, setup: Setup, as: Side): Instruction[] {
  const { input, backup } = setup;
  const isForward = as === 'after';
  const steps: Instruction[] = [];
  const where = copies[0]?.isOfProxy ? ' Do so for each host of HAProxy, with its name for `PROXY`.' : '';
  if (copies.length > 0 && isForward) {
    const text = `Copy each patched file to its host, which keeps a backup. This stops at a host whose file is not the audited one, and leaves that as it is.${where}`;
    steps.push(say(text, chained(copies.map((copy) => copyCommand(copy, backup)))));
  }
  for (const [name, own] of groupedByTool(left)) {
    const ways = grouped(own, ({ edit, generator = { name } }) => describeSetting(generator, edit));
    const settings = [...ways].map(([how, same]) => {
      const what = formatList([...new Set(same.map(({ edit }) => describeEdit(input, edit)))]);
      if (!isForward) return what;
      return how.includes(what) ? how : `for ${what}, ${how}`;
    });
    const list = settings.join('; ');
    const run = 'Let it write only these files, never deploy anew, and check the values on each host.';
    steps.push(say(isForward ? `Make the change with ${name}: ${list}. ${run}` : `Undo with ${name}: ${list}. ${run}`));
  }
  const byHand = describeLeftovers(
    input,
    left.filter(({ generator }) => !generator),
  ).join('; ');
  if (byHand !== '')
    steps.push(say(isForward ? `Keep a copy, and edit by hand on each host: ${byHand}.` : `Undo by hand: ${byHand}.`));
  if (copies.length > 0 && !isForward) {
    const restores = copies.map((copy) => restoreCommand(copy, backup));
    steps.push(say(`Put the old files back.${where}`, restores));
  }
  return steps;
}

function groupedByTool(left: readonly Leftover[]): [string, Leftover[]][] {
  const names = new Set(left.flatMap(({ generator }) => generator?.name ?? []));
  return [...names].map((name) => [name, left.filter(({ generator }) => generator?.name === name)]);
}
