import { existsSync } from 'node:fs';
import type { Command } from 'commander';

/** What `audit` and `import` take without an option. */
export interface Operands {
  url: string | undefined;
  /** Folders and files; undefined without any. */
  paths: string[] | undefined;
}

const WHOLE_SOURCES = ['stack', 'compose', 'ssh', 'kube'];

export function addOperands(command: Command): Command {
  return command.argument(
    '[folder|file|url...]',
    "your cluster's files, and the REST API of one of its Patronis; sends GETs only",
  );
}

/** Tells the URL from the paths. A mistyped URL may hold a password, so it must not be shown as a missing file. */
export function operandsOf(command: Command): Operands {
  const isUrl = (text: string): boolean => /:\/\/|@|password\s*=|^[^/\\]{2,}:\d/i.test(text) && !existsSync(text);
  const [url, second] = command.args.filter(isUrl);
  const paths = command.args.filter((text) => !isUrl(text));
  const other = WHOLE_SOURCES.find((name) => command.getOptionValue(name) !== undefined);
  if (second !== undefined) command.error('error: expected one URL, got a second; one Patroni reports all nodes');
  if (other !== undefined && command.args.length > 0)
    command.error(`error: ${url === undefined ? 'a folder or a file' : 'a URL'} cannot be used with --${other}`);
  return { url, paths: paths.length > 0 ? paths : undefined };
}
