import { hideArguments } from './commands.js';
import { HIDDEN } from './hidden.js';

/** The places in a text where a secret can stand, whatever its value is. */

const URL_LOGIN = /(:\/\/[^\s:/@]*:)\S*@|(:\/\/)[^\s:/@]{20,}@/g;
/** Up to the end of the URL. The punctuation after it belongs to the sentence. */
const URL_QUERY =
  /(:\/\/[^\s?"]*\?|(?<=^|[\s"'])\/[^\s?"']*\?(?!lag=\d+[kKMGT]?B?(?:[\s"'`;,)]|$))(?=[\w.%-]+=))(?:[^\s"]*[^\s"'`,.:;)>])/g;

/** What PostgreSQL, pgaudit and auto_explain put before a statement or its values. */
const BEFORE_SQL =
  /(\b(?:statement|STATEMENT|QUERY|CONTEXT|AUDIT|[Pp]arameters|Query Text|process was running|(?:execute|parse|(?<!could not )bind) [^:]{1,80}): |"(?:statement|internal_query|context)":|\bLINE \d+: |Failing row contains |\bKey \([^=]*\)=).*/s;
/** The name of a setting, a variable or a field whose value is a secret. */
export const SECRET_NAME = /pass(?:word|wd|phrase)|[_-]pass\b|secret|token|_key/i;
/** `password=x`, `"password": "x"`, `PASSWORD 'x'`; not "password authentication failed". */
const BEFORE_SECRET = new RegExp(
  String.raw`((?:${SECRET_NAME.source})\w{0,40}["']?\s*(?:[=:]|(?=(?:E|U&)?['$]))).*`,
  'is',
);
/** `--password x`, `-px` and `-u name:x`. */
const AFTER_OPTION =
  /((?:^|\s)(?:--[\w-]*(?:pass|secret|token)[\w-]*\s+|-[pP] ?|(?:-u|--user) ?[^\s:]*:))(?:'[^']*'|"[^"]*"|\S)+/g;
/** Patroni logs the values of a parameter that it changes or drops, and libpq the part of a value that does not parse. */
const BEFORE_VALUE =
  /(Changed \S+ from (?!'?(?:\d+[a-zA-Z]{0,3}|on|off)'? to )|unexpected parameter=\S+ value=|changed from (?=\{)|_(?:command|conninfo)": (?=")|connection string syntax: |near token ).*/s;

/** Where PostgreSQL, Patroni, sudo and a shell's trace quote a command. The second group is that command. */
const QUOTED_COMMANDS = [
  /(^\++ |command was: |bootstrap script: |fetch the missing wal: |Trying to archive \S+: |\bCOMMAND=)(.*)/s,
  /((?:command|program) ")(.*(?=")|.*)/s,
  /((?:script|calling|execute) `)(.*(?=`)|.*)/s,
  /(post_init script |^callback |using method \S+: )(.*)(?= failed$| returned non-zero| exited with)/s,
];
/** Patroni logs some commands as lists of Python. */
const LISTED_COMMAND = /((?:execute|Terminating|Killed|calling:) \[|call\(\[)(['"].*)\]/s;

/** Hides the password and the query of each URL. */
export function maskUrls(text: string): string {
  return maskQueries(text.includes('@') ? text.replace(URL_LOGIN, `$1$2${HIDDEN}@`) : text);
}

/** Hides the query of each URL, and of each path of a request, but for the lag limit of a health check. */
export function maskQueries(text: string): string {
  return text.includes('?') ? text.replace(URL_QUERY, `$1${HIDDEN}`) : text;
}

/** Hides what a program's message quotes of commands, statements, URLs, and settings that are named like a secret. */
export function maskPlaces(message: string): string {
  const withoutArguments = QUOTED_COMMANDS.reduce(
    (text, place) => text.replace(place, (_all, before: string, command: string) => before + hideArguments(command)),
    message.replace(LISTED_COMMAND, (_all, before: string, list: string) => `${before}${hideListedArguments(list)}]`),
  );
  return maskUrls(withoutArguments)
    .replace(BEFORE_SQL, `$1${HIDDEN}`)
    .replace(BEFORE_VALUE, `$1${HIDDEN}`)
    .replace(BEFORE_SECRET, `$1${HIDDEN}`)
    .replace(AFTER_OPTION, `$1${HIDDEN}`);
}

function hideListedArguments(list: string): string {
  const [, program, rest] = /^'([\w./~+-]+)('$)?/.exec(list.replace(/^'\w+=.*/s, '')) ?? [];
  if (program === undefined) return HIDDEN;
  return rest === undefined ? `'${program}', ${HIDDEN}` : list;
}
