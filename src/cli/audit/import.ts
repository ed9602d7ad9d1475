import { writeFile } from 'node:fs/promises';
import { restEndpoint } from '../../cluster/components/patroni/rest.js';
import type { PlaceOptions, SourceOptions } from '../../commands/request/parts.js';
import { EnvironmentError, ExitCode, messageOf, UsageError } from '../../core/errors.js';
import type { HttpEndpoint } from '../../core/http.js';
import { shellQuoted, formatFlags } from '../../core/shell.js';
import { checkProxies } from '../../deployment/sources/check-proxies.js';
import { findSources } from '../../deployment/sources/folder/find-sources.js';
import { renderStack } from '../../deployment/sources/write-stack.js';
import { readTarget } from '../../deployment/sources/hosts/read-target.js';
import { SOURCE_FILES } from '../options/options.js';
import type { CommandResult } from '../scenarios/list.js';
import { addAnswers } from '../../deployment/input/answers.js';
import { printFileList } from './file-list.js';
import { provideReleases } from '../../deployment/input/provide-releases.js';
import { importCluster } from '../../deployment/input/read-config.js';
import { tabulateImport } from '../../deployment/sources/table/tabulate.js';
import { listDifferencesToStore } from '../../rules/weigh/open-guesses.js';
import { summarizeConfig } from '../run/config-summary.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';

export interface ImportCommandOptions extends SourceOptions, PlaceOptions {
  output?: string;
  force: boolean;
}

const notify = (text: string) => void process.stderr.write(`${text}\n`);

/** Makes a stack file from the configuration of a cluster. Sends GETs only. */
export async function importCommand(url: string | undefined, given: ImportCommandOptions): Promise<CommandResult> {
  const options = await addAnswers(given, notify);
  const rest = url === undefined ? undefined : restEndpoint(url, options);
  const hosts = options.paths ? undefined : await readTarget(options);
  const { sources, files } = await findSources({ ...options, url });
  if (options.paths) printFileList(files);
  if (sources.stack !== undefined)
    throw new UsageError(`expected the files of a cluster, got the stack file ${sources.stack}`, {
      hint: 'It needs no import: give it to `run` as --config FILE, or to `audit` as --stack FILE.',
    });
  const { via, running, watchdog, nodes, entry, stated, site } = options;
  const { imported, stack } = await importCluster(
    { ...sources, rest, hosts, via, running, watchdog, nodes, entry, stated, site },
    { chosen: {}, provide: (packages) => provideReleases(packages, notify) },
  );
  const summary = summarizeConfig({ stack }, tabulateImport(imported), await resolveStack(stack));
  const changes = await listDifferencesToStore({ imported, stack, running: imported.running });
  const text = renderStack({ ...imported, stack: { ...imported.stack, changes } }, commandOf(rest, options));
  for (const note of await checkProxies(imported, stack, notify)) notify(note);
  if (options.output === undefined) {
    notify(summary);
    return { exitCode: ExitCode.pass, stdout: text };
  }
  await writeNew(options.output, text, options.force);
  const lines = [
    `wrote ${options.output}`,
    ...imported.members.map(({ name, host, node }) => `  ${name}${host === name ? '' : ` (${host})`} is ${node}`),
    '',
    summary,
    '',
    'To run a scenario on it:',
    `  patroni-chaos run leader-kill --config ${shellQuoted(options.output)}`,
    '',
  ];
  return { exitCode: ExitCode.pass, stdout: lines.join('\n') };
}

function commandOf(rest: HttpEndpoint | undefined, options: ImportCommandOptions): string {
  const { ssh, kube, cluster, via, watchdog, nodes, entry } = options;
  const running = Object.entries(options.running ?? {}).map((pair) => pair.join('='));
  const files = Object.fromEntries(SOURCE_FILES.map((name) => [name, options[name]]));
  const flags = formatFlags({
    ssh: ssh?.join(),
    kube,
    cluster,
    ...files,
    via,
    watchdog,
    nodes: nodes?.toString(),
    entry,
    site: Object.entries(options.site ?? {}).map(([name, hosts]) => `${name}=${hosts.join()}`),
    running,
  });
  return ['patroni-chaos import', rest && 'URL', ...(options.paths ?? []).map(shellQuoted), flags]
    .filter(Boolean)
    .join(' ');
}

async function writeNew(path: string, text: string, force: boolean): Promise<void> {
  try {
    await writeFile(path, text, { flag: force ? 'w' : 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST')
      throw new UsageError(`${path} is there already`, { code: 'FILE_EXISTS', hint: 'Add --force to replace it.' });
    throw new EnvironmentError(`cannot write ${path}: ${messageOf(error)}`, { code: 'FILE_UNWRITABLE', cause: error });
  }
}
