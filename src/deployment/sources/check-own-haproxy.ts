import { basename } from 'node:path';
import { variablesOf } from '../../cluster/source/env-file.js';
import type { Launch } from '../../cluster/source/source.js';
import { packagesOf, type WrittenPackages } from '../../cluster/topology/packages.js';
import { UsageError } from '../../core/errors.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import { shellQuoted } from '../../core/shell.js';
import { suiteOfImage } from '../../infra/images/build-context.js';
import { checkedPath, listUnendedFiles, sortAlerts } from '../programs/haproxy/alerts.js';
import type { HaproxySource } from '../programs/haproxy/source.js';
import { askImage, type Answer, type Unchecked } from './ask-image.js';
import type { ImportedStack } from './import-stack.js';

interface Proxy {
  launch: Launch;
  source: HaproxySource;
}

const MOST_ROUNDS = 5;
const MOST_SHOWN = 10;

/**
 * Has HAProxy check the user's files byte for byte, in a container without a network. Files of running hosts are not
 * checked. A missing image is built only with `logBuild`.
 * @throws UsageError `HAPROXY_REFUSED` with HAProxy's words; as stackImages
 */
export async function checkOwnHaproxy(
  { source, deployment }: ImportedStack,
  stack: WrittenPackages,
  logBuild?: (line: string) => void,
): Promise<Unchecked[]> {
  if (source.hosts) return [];
  const packages = packagesOf(stack);
  const suite = packages ? suiteOfImage(packages, 'haproxy') : DEFAULT_SUITE;
  const mayBeRewritten = source.differences.some((one) => one.changesSettings && one.overrules?.includes('haproxy'));
  const distinct = new Map(deployment.parsed.haproxy.proxies.map((one) => [writeScript(one, new Set()), one]));
  const unchecked: Unchecked[] = [];
  for (const proxy of distinct.values()) {
    const file = proxy.source.files.map(({ path }) => basename(path)).join(', ');
    const notes = mayBeRewritten
      ? [`HAProxy has not checked ${file}: a command may change it before HAProxy starts`]
      : await checkFiles(proxy, file, (script) => askImage(script, { target: 'haproxy', suite }, logBuild));
    unchecked.push(...notes.map((why) => ({ program: 'HAProxy', file, why })));
  }
  return unchecked;
}

/** Checks the files as they are, and then without the lines that fail only here. Returns what stays open. */
async function checkFiles(proxy: Proxy, file: string, ask: (script: string) => Promise<Answer>): Promise<string[]> {
  const skipped = new Set<number>();
  for (let round = 1; round <= MOST_ROUNDS; round += 1) {
    const { said, failure } = await ask(writeScript(proxy, skipped));
    if (failure !== undefined) {
      const unended = listUnendedFiles(proxy.source);
      if (unended.length > 0) throw describeRefusal(`HAProxy would refuse ${file}:`, unended, proxy.source);
      return [`HAProxy has not checked ${file}: ${failure}`];
    }
    const { refusals, ofOtherRelease, linesOfHost } = sortAlerts(said, proxy.source, skipped.size > 0);
    const name = `HAProxy ${/^HAProxy version ([\d.]+)/m.exec(said)?.[1]}`;
    if (refusals.length > 0) throw describeRefusal(`${name} refuses ${file}:`, refusals, proxy.source);
    if (linesOfHost.every((line) => skipped.has(line)))
      return ofOtherRelease
        .slice(0, MOST_SHOWN)
        .map((words) => `your release may accept what ${name} refuses: ${words}`);
    for (const line of linesOfHost) skipped.add(line);
  }
  return [`HAProxy has checked only a part of ${file}: too many of its lines need files of your host`];
}

/** Returns the releases of a stack, with those of the command's options in their place. */
export function chooseReleases(stack: WrittenPackages, { suite, versions }: WrittenPackages): WrittenPackages {
  return { suite: suite ?? stack.suite, versions: { ...stack.versions, ...versions } };
}

function describeRefusal(heading: string, refusals: readonly string[], { reading }: HaproxySource): UsageError {
  const more = refusals.length > MOST_SHOWN ? [`and ${refusals.length - MOST_SHOWN} more`] : [];
  const ofRelease = ' If your own release accepts it, add `--running haproxy: X.Y.Z` to audit-answers.yaml.';
  return new UsageError([heading, ...refusals.slice(0, MOST_SHOWN), ...more].join('\n'), {
    code: 'HAPROXY_REFUSED',
    hint: `Correct the file, and check it with \`haproxy -c -f FILE\`.${reading.release === undefined ? ofRelease : ''}`,
  });
}

/** `-dr` lets unknown names pass. */
function writeScript({ launch, source: { files } }: Proxy, skipped: ReadonlySet<number>): string {
  // Only the tool that renders a text knows how it ends.
  const contents = files.map(({ text, bytes = Buffer.from(`${text}\n`) }, index) => {
    const first = files.slice(0, index).reduce((sum, one) => sum + one.text.split('\n').length, 1);
    const lines = bytes.toString('latin1').split('\n');
    return Buffer.from(lines.map((line, offset) => (skipped.has(first + offset) ? '#' : line)).join('\n'), 'latin1');
  });
  const variables = Object.entries(variablesOf(launch.env)).filter(
    ([name]) => /^\w+$/.test(name) && !/^(PATH$|LD_)/.test(name) && files.some(({ text }) => text.includes(name)),
  );
  const command = [
    ...['env', ...variables.map(([name, value]) => `${name}=${value}`), 'timeout', '20', 'haproxy', '-c', '-dr'],
    ...files.flatMap((_file, index) => ['-f', checkedPath(index)]),
  ];
  return [
    // Bash would print a killed command with its variables.
    'set -e; exec 2>/dev/null',
    ...contents.map((bytes, index) => `echo ${bytes.toString('base64')} | base64 -d > ${checkedPath(index)}`),
    'haproxy -v',
    `${command.map(shellQuoted).join(' ')} </dev/null 2>&1 || [ $? = 1 ]`,
  ].join('\n');
}
