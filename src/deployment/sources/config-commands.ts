import { basename } from 'node:path';
import type { ConfigCommand } from '../../cluster/source/source.js';
import { expandWord, isRedirection, splitCommands } from './compose/shell-commands.js';

function editsDynamicConfig(command: string): boolean {
  return /\bedit-config\b/.test(command) || (/(PATCH|PUT)\b/.test(command) && /\/config\b/.test(command));
}

/** Returns the simple commands that change the dynamic configuration, also those in a word, as after `su -c`. */
export function findConfigCommands(command: ConfigCommand): ConfigCommand[] {
  const { words, path, line } = command;
  if (/^(echo|printf)$/.test(words[0] ?? '') || !editsDynamicConfig(words.join(' '))) return [];
  if (words.some((word) => word === 'edit-config' || basename(word) === 'curl')) return [command];
  const text = words.find(editsDynamicConfig) ?? '';
  const found = splitCommands({ path, line, text }).flatMap((inner) => {
    const own = inner.words
      .filter((word, index) => !isRedirection(word) && !isRedirection(inner.words[index - 1]))
      .map((word) => expandWord(word.text, () => undefined));
    const next = { ...command, words: own, isConditional: command.isConditional || inner.isConditional };
    return own.length === 1 ? [next] : findConfigCommands(next);
  });
  return found.length > 0 ? found : [command];
}
