import { encodeLossless } from '../../../core/user-text.js';
import { grouped } from '../../../verdict/judge/events/grouped.js';
import { formatList } from '../../../verdict/rules/describe.js';
import type { Edit } from '../../../verdict/rules/edit.js';
import type { Operation, Side } from '../../../scenario/steps/operations.js';
import { describeLeftovers, type Leftover } from '../patch/file-edits.js';
import { describeSetting } from '../patch/generators.js';
import { describeEdit } from '../places.js';
import { copiesOf, localWord, type Replacement } from './copies.js';
import { writtenCopy } from './functions.js';
import type { Setup } from './instructions.js';
import { changesOnHosts } from './on-hosts.js';
import { forProxies, HERE, type Instruction } from './shell.js';

/** The steps that change the user's files: by a patch, by the tool that writes them, or by hand. */

function copiesFor({ input, files, backup }: Setup): Replacement[] {
  const hosts = input.imported?.read.hosts;
  return hosts ? changesOnHosts(files, hosts) : copiesOf(input, files, backup);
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

/** Patches the audited files where they are, or takes the patch back. */
export function patchSteps({ files, backup }: Setup, patchCommand: string | null, as: Side): Instruction[] {
  if (patchCommand === null) return [];
  const changed = files.changed();
  const changes = 'patch';
  if (as === 'before') {
    const commands = changed.map(({ path }) => `restore ${HERE} ${localWord(path)}`);
    return [{ text: 'Take the patch out of the audited files.', commands, changes }];
  }
  // The patch counts lines. A checksum would tell more than a size, also to someone who guesses the files' passwords.
  const size = changed.reduce((sum, { before }) => sum + encodeLossless(before).length, 0);
  const checks = [`test $(cat ${changed.map(({ path }) => localWord(path)).join(' ')} | wc -c) -eq ${size}`];
  const commands = [
    patchCommand.replace('patch ', 'patch -N -s --dry-run '),
    patchCommand.replace('patch ', `patch -N -r - -b -z .${backup} `),
    ...changed.map(({ path }) => `cp -p ${localWord(path)} ${localWord(`${path}.${writtenCopy(backup)}`)}`),
  ];
  const text = `Patch the files that were audited. The old ones stay beside them as \`*.${backup}\`, with their passwords. If this patches nothing, the files have changed: audit them again.`;
  return [{ text, early: checks, checks, commands, changes }];
}

/** The steps that bring the files of Patroni, or of HAProxy, to that side on their hosts. */
export function fileSteps({ do: kind, as }: Operation & { as: Side }, setup: Setup): Instruction[] {
  const isOfProxy = kind === 'copy-haproxy';
  const own = setup.left.filter(({ edit }) => (edit.of === 'proxy') === isOfProxy);
  const left = own.filter((one) => !one.isInitial || (one.generator && isSetEarly(one.edit, setup)));
  const copies = copiesFor(setup).filter((copy) => copy.isOfProxy === isOfProxy);
  const steps = stepsOf({ copies, left, name: kind }, setup, as);
  if (steps.length === 0) {
    const text = `Make sure that the files of ${isOfProxy ? 'HAProxy' : 'Patroni'} have the ${as === 'after' ? 'new' : 'old'} values.`;
    return [{ text, commands: [], changes: kind, isByHand: true }];
  }
  return isOfProxy ? steps : steps.map((step) => ({ ...step, text: `${step.text} Reload nothing yourself yet.` }));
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
  return stepsOf({ copies, left, name: 'bootstrap' }, setup, as).map((step) => ({
    ...step,
    text: `${step.text} ${why}`,
  }));
}

/** Whether a dynamic setting is in force before the files change. A tool that runs then must not set it back. */
function isSetEarly(edit: Edit, { operations }: Setup): boolean {
  const copyAt = operations.findIndex((one) => one.do === 'copy-patroni');
  return operations.slice(0, Math.max(copyAt, 0)).some((one) => {
    if (one.do !== 'edit-config') return false;
    return edit.of === 'dynamic' ? one.set.some((pair) => pair.startsWith(`${edit.path.join('.')}=`)) : one.hba;
  });
}

function stepsOf(
  { copies, left, name: part }: { copies: Replacement[]; left: Leftover[]; name: string },
  setup: Setup,
  as: Side,
): Instruction[] {
  const { input } = setup;
  const isForward = as === 'after';
  const steps: Instruction[] = [];
  const say = (text: string): Instruction => ({ text, commands: [], changes: `${part}.by-hand`, isByHand: true });
  const isGuessed = !input.imported?.read.hosts;
  const all = (command: 'check' | 'write' | 'restore'): string[] => {
    const commands = copies.map((copy) => copy[command]);
    return isGuessed && copies[0]?.isOfProxy ? forProxies(commands) : commands;
  };
  if (copies.length > 0 && isForward) {
    const what = isGuessed ? 'Copy each patched file to its host' : 'Edit each file on its host';
    const template = isGuessed
      ? ' Where a file differs by design, such as one without its passwords, leave out its lines here and in step 2, and make the edits of the patch on that host.'
      : '';
    const text = `${what}, which keeps a backup. This stops at a file that is not the audited one, and leaves that as it is.${template}`;
    steps.push({ text, early: all('check'), commands: all('write'), changes: part });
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
    const text = 'Put the saved files back. This stops at a file that has changed since the runbook wrote it.';
    steps.push({ text, commands: all('restore'), changes: part });
  }
  return steps;
}

function groupedByTool(left: readonly Leftover[]): [string, Leftover[]][] {
  const names = new Set(left.flatMap(({ generator }) => generator?.name ?? []));
  return [...names].map((name) => [name, left.filter(({ generator }) => generator?.name === name)]);
}
