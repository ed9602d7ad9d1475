import { posix } from 'node:path';

/** What an archive_command or a restore_command tells of where its archive is. */
export interface ArchiveCommand {
  /** The hosts that each alternative of `a || b` calls. One that only sets the exit code is no alternative. */
  alternatives: string[][];
  /** The hosts that it calls over ssh, where ssh's exit code 255 becomes that of the whole command. */
  fatalHosts: string[];
}

const OVER_SSH = ['ssh', 'scp', 'sftp', 'rsync'];
/** By program, the options that take a value. Its first other argument is a host. */
const HOST_FIRST: ReadonlyMap<string, RegExp> = new Map([
  ['ssh', /^-[46AaCfGgKkMNnqsTtVvXxYy]*[BbcDEeFIiJLlmOoPpQRSWw]$/],
  ['barman-wal-archive', /^(-[Uc]|--(user|config|port|compression-level))$/],
  ['barman-wal-restore', /^(-[Ucsp]|--(user|config|port|sleep|parallel|spool-dir))$/],
]);
/** A bucket, as in s3://db1, is no host. */
const URL_HOST = /\b(?:ssh|scp|s?ftps?|rsync|https?|nfs|smb):\/\/(?:[^/\s]*@)?(\[[^\]]+\]|[\w.-]+)/;
const HOST_OPTION = /^(?:--(?:repo\d*|backup|remote|archive)-(?:\w+-)?(?:host|endpoint))=(\[[^\]]+\]|[\w.-]+)/;
/** The automounter's path to an NFS server, and a share of SMB. */
const MOUNTED_HOST = /(?:^|=)\/(?:net)?\/([\w.-]+)\//;
/** curl and wget also take a URL without its scheme. */
const BARE_URL = /^(?:[^@/]+@)?([\w.-]+)(?::\d+)?\//;
const REMOTE_PATH = /^(?:[^@/]+@)?(\[[^\]]+\]|[\w.-]+):(?!\/\/)/;

/** Reads the command as text, and never runs it. A script, and a tool's own files, can name further hosts. */
export function readArchiveCommand(command: string): ArchiveCommand {
  const script = /^(?:timeout\s+\S+\s+)?(?:\S*\/)?(?:ba)?sh\s+-c\s+(["'])(.*)\1$/s.exec(command.trim())?.[2] ?? command;
  const words = script.match(/\|\||&&|[|;]|(?:"[^"]*"|'[^']*'|[^\s|;&"'()])+/g) ?? [];
  const alternatives = split(words, /^\|\|$/).filter(([first = '']) => !/^(exit|(\S*\/)?(true|false)|:)$/.test(first));
  const last = split(words, /^(\|\||;)$/).at(-1) ?? [];
  // A pipeline ends with the code of its last command.
  const deciding = split(last, /^&&$/).map((pipeline) => split(pipeline, /^\|$/).at(-1) ?? []);
  return {
    alternatives: alternatives.map((one) => split(one, /^(&&|[|;])$/).flatMap(hostsOf)),
    fatalHosts: deciding.filter(usesSsh).flatMap(hostsOf),
  };
}

function split(words: readonly string[], operator: RegExp): string[][] {
  const parts: string[][] = [[]];
  for (const word of words) {
    if (operator.test(word)) parts.push([]);
    else parts.at(-1)?.push(word);
  }
  return parts.filter((part) => part.length > 0);
}

function unquoted(word: string): string {
  return word.replaceAll(/["']/g, '');
}

/** rsync speaks to its daemon without ssh, and then fails with a code below 125. */
function usesSsh(words: readonly string[]): boolean {
  const isOfDaemon = (word: string): boolean => /^rsync:\/\/|^[^[/]*::/.test(unquoted(word));
  return words.some((word) => OVER_SSH.includes(posix.basename(word))) && !words.some(isOfDaemon);
}

/** Only where a host can stand: a stanza, a folder or Barman's name for the server may be called like a node. */
function hostsOf(command: readonly string[]): string[] {
  const words = command.map(unquoted);
  const programs = command.map((word) => posix.basename(word));
  const start = programs.findIndex((name) => HOST_FIRST.has(name) || OVER_SSH.includes(name));
  const takesValue = HOST_FIRST.get(programs[start] ?? '');
  if (takesValue) {
    const host = words.find((word, at) => at > start && !word.startsWith('-') && !takesValue.test(words[at - 1] ?? ''));
    return host === undefined ? [] : [URL_HOST.exec(host)?.[1] ?? host.replace(/.*@/, '')];
  }
  const patterns = [URL_HOST, HOST_OPTION, MOUNTED_HOST, ...(start >= 0 ? [REMOTE_PATH] : [])];
  if (programs.includes('curl') || programs.includes('wget')) patterns.push(BARE_URL);
  return words.flatMap((word, at) => {
    const text = /^--[\w-]+$/.test(word) ? `${word}=${words[at + 1]}` : word;
    return patterns.map((pattern) => pattern.exec(text)?.[1]).find(Boolean) ?? [];
  });
}
