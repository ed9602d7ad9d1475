import { hideArguments, listArguments } from '../../../core/secrets/commands.js';
import { HIDDEN } from '../../../core/secrets/hidden.js';
import { maskMessage, maskOutput, rememberSecret } from '../../../core/secrets/mask.js';
import { cutServerMessage, isServerLevel } from '../../../core/secrets/server-messages.js';
import { isCommandSetting, maskParameter } from './secret-settings.js';

/** Masks the messages of PostgreSQL and Patroni, which quote the user's settings, commands and statements. */

/** Where PostgreSQL and Patroni log the value of a parameter. Of a connection string, only the password is hidden. */
const PARAMETERS = [
  /(parameter "(?!primary_conninfo)([^"]+)" changed to "|invalid value for parameter "([^"]+)": ")(.*)(?="$)/s,
  /(Changed (\S+)() from '?)(.*?)(?='? to )/s,
  /(Changed (\S+)() from .*? to '?)(.*?)(?='?(?: \(restart|$))/s,
  /(unexpected parameter=(\S+)() value=)(.*?)(?= from the config|$)/s,
];
/** Where PostgreSQL, Patroni and sudo quote a command. Patroni logs some as lists of Python. */
const COMMANDS = [
  /(command was: |bootstrap script: |fetch the missing wal: |Trying to archive \S+: |\bCOMMAND=)(.*)/s,
  /((?:command|program) "|_command": ")(.*(?=")|.*)/s,
  /((?:script|calling|execute) `)(.*(?=`)|.*)/s,
  /(post_init script |^callback |using method \S+: )(.*)(?= failed$| returned non-zero| exited with)/s,
  /((?:execute|Terminating|Killed|calling:) \[|call\(\[)(['"].*)(?=\])/s,
];
/** A section of the configuration, or a part of a setting or a variable that does not parse. */
const UNREADABLE = /(changed from (?=\{)|connection string syntax: |near token |invalid environment assignment ).*/s;
/** A message of the server as psql or pgbench prints it. It lasts until the next one. */
const PRINTED_MESSAGE = /(\p{Lu}{4,}): {2}(.*?)(?=\n\p{Lu}{4,}(?: \d+:|: {2})|\s*$)/gsu;

/** Masks a message of PostgreSQL, whether its log or a client has it. The options are those of `cutServerMessage`. */
export function maskServerMessage(level: string, message: string, { isOfClient = true, isKnown = false } = {}): string {
  // A command may have quotes of its own, so the cut at a quote would keep a part of it.
  return maskMessage(cutServerMessage(level, hideSettings(message), isOfClient, isKnown));
}

/** Masks what a command has printed. Any command may call psql, and so print messages of the server. */
export function maskPrinted(text: string): string {
  const isOfServer = text.matchAll(PRINTED_MESSAGE).some(([, level = '']) => isServerLevel(level));
  const maskOne = (_all: string, level: string, message: string): string =>
    `${level}:  ${maskServerMessage(level, message)}`;
  const withoutStatements = text.replaceAll(/^(LINE \d+: ).*/gm, `$1${HIDDEN}`);
  return maskOutput(isOfServer ? withoutStatements.replaceAll(PRINTED_MESSAGE, maskOne) : withoutStatements);
}

/** Masks any other text of a log. `isOutput`: a command of the user's may have printed it. */
export function maskText(text: string, isOutput = false): string {
  return (isOutput ? maskOutput : maskMessage)(hideSettings(text));
}

/** A command may be set during the run, or stand in a file that could not be read. So its arguments are learnt here too. */
function hideSettings(text: string): string {
  const hideValue = (_all: string, before: string, name: string | undefined, other: string, value: string): string => {
    if (isCommandSetting(name ?? other)) listArguments(value).forEach(rememberSecret);
    return before + maskParameter(name ?? other, value);
  };
  const hideCommand = (_all: string, before: string, quoted: string): string => {
    const command = before.endsWith('[') ? quoted.replaceAll(/^['"]|['"], ['"]|['"]$/g, ' ') : quoted;
    if (before.endsWith('`')) listArguments(command).forEach(rememberSecret);
    return before + hideArguments(command);
  };
  const withoutValues = PARAMETERS.reduce((rest, place) => rest.replace(place, hideValue), text);
  const placed = COMMANDS.reduce((rest, place) => rest.replace(place, hideCommand), withoutValues);
  return placed.replace(UNREADABLE, `$1${HIDDEN}`);
}
