import { HIDDEN } from './hidden.js';

/** A word of a shell command with its quotes, or the operators between two commands. */
const TOKEN = /(?:[^\s'"\\;|&]+|\\.|'[^']*'?|"(?:[^"\\]|\\.)*"?)+|[;|&]+/gs;
const QUOTING = /\\(.)|'([^']*)'?|"((?:[^"\\]|\\.)*)"?/gs;
const ASSIGNMENT = /^[A-Za-z_]\w*=/;
const PROGRAM = /^[\w./~+-]+$/;
const OPTION = /^--[\w-]+$/;
/** A shorter word occurs everywhere by chance. It counts only where a password stands, and is no port there. */
const SHORTEST_ARGUMENT = 5;
const PASSWORD =
  /(?:\s-[pPwk] ?|(?:pass|pwd|secret|token|key)\w*[= ]|(?:-u |--user[= ]|\/\/)[^\s:]*:)['"]?(?!\d{1,3}\b)([^\s'"@;|&]+)/gi;
/** A program may repeat a part of an argument: a URL's password, a variable's value, or the text around `%p`. */
const BETWEEN_PARTS = /\b[a-z][a-z\d+]*:\/\/|(?:^|(?<=\s))(?:--)?[\w-]+=|%[a-z]\b|[\s'"`=:@;|&()<>,?{}]+/;

/** Returns a command with nothing but the name of its program. Any of its arguments and variables can be a password. */
export function hideArguments(command: string, standIn = HIDDEN): string {
  const words = command.match(TOKEN) ?? [];
  const index = words.findIndex((word) => !ASSIGNMENT.test(word) && word !== HIDDEN);
  const program = words[index] ?? '';
  if (!PROGRAM.test(program)) return words.length === 0 ? command : standIn;
  return [index > 0 && standIn, program, index < words.length - 1 && standIn].filter(Boolean).join(' ');
}

/** Returns the arguments and the variables' values of a shell command, both whole and in their parts. */
export function listArguments(command: string): string[] {
  const found: string[] = [];
  let hasProgram = false;
  for (const token of command.match(TOKEN) ?? []) {
    if (/^[;|&]/.test(token)) hasProgram = false;
    else if (!hasProgram && PROGRAM.test(token)) hasProgram = true;
    else found.push(...listParts(unquote(token)));
  }
  const passwords = [...command.matchAll(PASSWORD)].map(([, password = '']) => password);
  return [
    ...found.filter((part) => part.length >= SHORTEST_ARGUMENT),
    ...passwords.filter((one) => /\w/.test(one) && !/^[%-]/.test(one)),
  ];
}

function unquote(word: string): string {
  return word.replace(
    QUOTING,
    (_all, escaped?: string, single?: string, double?: string) =>
      escaped ?? single ?? (double ?? '').replaceAll(/\\(["\\$`])/g, '$1'),
  );
}

function listParts(argument: string): string[] {
  const value = argument.replace(/^[\w-]+=/, '');
  const parts = [value, value.slice(value.indexOf(':') + 1), ...argument.split(BETWEEN_PARTS)];
  // As in `-pSECRET`.
  const attached = parts.flatMap((part) => /^-\w(.+)/s.exec(part)?.[1] ?? []);
  // A webhook has its secret in its path. Plain words there are only directories.
  const segments = parts
    .flatMap((part) => part.split('/'))
    .filter((segment) => /^(?=.*[A-Z\d])[\w.~+-]{6,}$/.test(segment));
  return [...parts, ...attached, ...segments]
    .map((part) => part.replace(/^\/\/|\/$/g, ''))
    .filter((part) => !OPTION.test(part));
}
