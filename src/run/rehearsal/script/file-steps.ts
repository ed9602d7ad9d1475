import type { Operation, Side } from '../../../scenario/steps/operations.js';
import { writtenCopy } from './functions.js';
import type { Replacement } from './replacements.js';
import { forProxies, HERE, localWord, type Instruction } from './shell.js';
import type { FilePart, Site } from './site.js';

/** The steps that change the user's files: by a patch, by the tool that writes them, or by hand. */

/** Patches the audited files where they are, or takes the patch back. */
export function patchSteps({ changed, patchCommand, backup, compose }: Site, as: Side): Instruction[] {
  if (patchCommand === null) return [];
  const changes = 'patch';
  if (as === 'before') {
    const commands = changed.map(({ path }) => `restore ${HERE} ${localWord(path)}`);
    return [{ text: 'Take the patch out of the audited files.', commands, changes }];
  }
  // Only audit.patch always finds its places. A checksum would tell more than a size, also to someone who guesses the files' passwords.
  const size = changed.reduce((sum, { before, sizeBytes = Buffer.byteLength(before) }) => sum + sizeBytes, 0);
  const writable = compose ? changed.map(({ path }) => `test -w ${localWord(path)}`) : [];
  const checks = [
    ...writable,
    `test $(cat ${changed.map(({ path }) => localWord(path)).join(' ')} | wc -c) -eq ${size}`,
  ];
  const commands = [
    patchCommand.replace('patch ', 'patch -N -s --dry-run '),
    patchCommand.replace('patch ', `patch -N -r - -b -z .${backup} `),
    ...changed.map(({ path }) => `cp -p ${localWord(path)} ${localWord(`${path}.${writtenCopy(backup)}`)}`),
    // `patch` writes a new file, while a container that mounts the old one keeps it.
    ...(compose ? changed.map(({ path }) => `keep_inode ${localWord(path)}`) : []),
  ];
  const text = `Patch the files that were audited. The old ones stay beside them as \`*.${backup}\`, with their passwords. If this patches nothing, the files have changed: audit them again.`;
  return [{ text, early: checks, checks, commands, changes }];
}

/** The steps that bring the files of Patroni, or of HAProxy, to that side on their hosts. */
export function fileSteps({ do: kind, as }: Operation & { as: Side }, site: Site): Instruction[] {
  const isOfProxy = kind === 'copy-haproxy';
  const copies = site.copies.filter((copy) => copy.isOfProxy === isOfProxy);
  const steps = stepsOf(copies, isOfProxy ? kind : 'copy-patroni', site, as);
  if (steps.length === 0) {
    const text = `Make sure that the files of ${isOfProxy ? 'HAProxy' : 'Patroni'} have the ${as === 'after' ? 'new' : 'old'} values.`;
    return [{ text, commands: [], changes: kind, isByHand: true }];
  }
  return isOfProxy ? steps : steps.map((step) => ({ ...step, text: `${step.text} Reload nothing yourself yet.` }));
}

/**
 * The steps for `bootstrap.dcs`, which no operation needs.
 */
export function initialSteps(site: Site, as: Side): Instruction[] {
  const isCopied = site.operations.some((one) => one.do === 'copy-patroni');
  const copies = site.copies.filter(({ isOfProxy }) => !isOfProxy && !isCopied);
  const why = 'This is for `bootstrap.dcs`, which only a new cluster reads.';
  return stepsOf(copies, 'bootstrap', site, as).map((step) => ({
    ...step,
    text: `${step.text} ${why}`,
  }));
}

function stepsOf(copies: readonly Replacement[], part: FilePart, site: Site, as: Side): Instruction[] {
  const isForward = as === 'after';
  const steps: Instruction[] = [];
  const say = (text: string): Instruction => ({ text, commands: [], changes: `${part}.by-hand`, isByHand: true });
  const isGuessed = !site.hosts;
  const all = (command: 'check' | 'write' | 'restore'): string[] => {
    const commands = copies.map((copy) => copy[command]);
    return isGuessed && copies[0]?.isOfProxy && !site.proxies[0]?.host ? forProxies(commands) : commands;
  };
  if (copies.length > 0 && isForward) {
    const what = isGuessed ? 'Copy each patched file to its host' : 'Edit each file on its host';
    const template = isGuessed
      ? ' Where a file differs by design, such as one without its passwords, leave out its lines here and in step 2, and make the edits of the patch on that host.'
      : '';
    const text = site.compose
      ? 'Copy each patched file into the containers that do not mount it. Build their images anew before you next replace them. This stops at a file that is not the audited one.'
      : `${what}, which keeps a backup. This stops at a file that is not the audited one, and leaves that as it is.${template}`;
    steps.push({ text, early: all('check'), commands: all('write'), changes: part });
  }
  steps.push(...site.describeHandEdits(part, as).map(say));
  if (copies.length > 0 && !isForward) {
    const text = 'Put the saved files back. This stops at a file that has changed since the runbook wrote it.';
    steps.push({ text, commands: all('restore'), changes: part });
  }
  return steps;
}
