import { HIDDEN } from './hidden.js';
import { rememberPasswords, rememberPrivate, rememberSecret } from './mask.js';
import { isSecretName, isValue } from './places.js';

/** A word of a shell command with its quotes, or the operators between two commands. */
const TOKEN = /(?:[^\s'"\\;|&]+|\\.|'[^']*'?|"(?:[^"\\]|\\.)*"?)+|[;|&]+/gs;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)/s;
const PROGRAM = /^[\w./~+-]+$/;
/** A program may repeat a part of an argument: a URL's password, an option's value, or the text around `%p`. */
const BETWEEN_PARTS = /\b[a-z][a-z\d+]*:\/\/|^(?:--)?[\w-]+=|^-[a-zA-Z]|%[a-z]\b|[\s'"`=:@;|&()<>,?{}]+/;

/** The command of a COPY, in SQL. */
const COPY_PROGRAM = /\bPROGRAM\s+(?:E?'((?:[^']|'')*)'|(\$\w*\$)(.*?)\2)/gis;

/** The texts of the built-in scenarios. Any other command or statement is the user's. */
export const ownTexts = new Set<string>();

/** Returns a command with nothing but the name of its program. Any of its arguments and variables can be a password. */
export function hideArguments(command: string): string {
  const words = command.match(TOKEN) ?? [];
  const index = words.findIndex((word) => !ASSIGNMENT.test(word) && word !== HIDDEN);
  const program = words[index] ?? '';
  if (!PROGRAM.test(program)) return words.length === 0 ? command : HIDDEN;
  return [index > 0 && HIDDEN, program, index < words.length - 1 && HIDDEN].filter(Boolean).join(' ');
}

/** Returns the arguments and the variables' values of a shell command, both whole and in their parts. */
export function listArguments(command: string): string[] {
  const words = (command.match(TOKEN) ?? []).map((word) => word.replaceAll(/["'\\]/g, ''));
  return words.flatMap((word, index) => {
    const before = words[index - 1] ?? ';';
    const isProgram = PROGRAM.test(word) && (/^[;|&]/.test(before) || ASSIGNMENT.test(before));
    if (isProgram || /^(?:--[\w-]+|-\w)$/.test(word)) return [];
    // A webhook has its secret at the end of its path.
    const parts = [word, ...word.split(BETWEEN_PARTS), /:\/\/.*\/([^/]+)$/.exec(word)?.[1] ?? ''];
    const isPassword = /^-[pP]$/.test(before) || /^-[pP]./.test(word);
    return parts
      .map((part) => part.replace(/\/$/, ''))
      .filter((part) => part.length > 4 || (isPassword && /[a-z]/i.test(part)));
  });
}

/** Remembers what a program could repeat of a user's command: its lines, its variables and its passwords. */
export function rememberCommand(command: string): void {
  if (/\s/.test(command.trim())) rememberPrivate(command);
  for (const [, quoted, , dollarQuoted = ''] of command.matchAll(COPY_PROGRAM))
    listArguments(quoted?.replaceAll("''", "'") ?? dollarQuoted).forEach(rememberSecret);
  for (const word of command.match(TOKEN) ?? []) {
    // The program gets the word without its quotes, and a space is then a character of the password.
    const plain = word.replaceAll(/\\(.)|["']/gs, '$1');
    rememberPasswords(/^[\w=-]+:\/\//.test(plain) ? plain.replaceAll(' ', '%20') : plain);
    const [, name = '', value] = ASSIGNMENT.exec(word.replace(/^(["'])(.*)\1$/s, '$2')) ?? [];
    if (value !== undefined) rememberVariable(name, value.replace(/^(["'])(.*)\1$/s, '$2'));
  }
  for (const [name] of command.matchAll(/(?<=\$\{?)[A-Za-z_]\w*/g))
    if (!/^(?:HOME|PWD|PATH|USER|TMPDIR)$/.test(name)) rememberVariable(name, process.env[name] ?? '');
}

/** Remembers the value of a variable or a header. Returns the text that stands for it. */
export function rememberVariable(name: string, value: string): string {
  if (!isValue(value)) return value;
  return isSecretName(name) ? rememberSecret(value) : rememberPrivate(value);
}

/** A command that runs on this machine can repeat any variable of ours. */
export function rememberEnvironment(variables: Readonly<Record<string, string | undefined>>): void {
  for (const [name, value = ''] of Object.entries(variables))
    if (isSecretName(name) && !/^(?:OLD)?PWD$/.test(name) && value.length > 3) rememberVariable(name, value);
}
