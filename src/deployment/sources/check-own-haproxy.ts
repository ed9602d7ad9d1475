import { basename } from 'node:path';
import { execa } from 'execa';
import { variablesOf } from '../../cluster/source/env-file.js';
import type { Launch } from '../../cluster/source/source.js';
import { packagesOf, type WrittenPackages } from '../../cluster/topology/packages.js';
import { firstLine, UsageError } from '../../core/errors.js';
import { DEFAULT_SUITE, type Suite } from '../../core/packages.js';
import { findProgram } from '../../core/programs.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL, runLabelOf } from '../../infra/docker/labels.js';
import { contentHash, imageName, suiteOfImage, tagOf } from '../../infra/images/build-context.js';
import { checkedPath, sortAlerts } from '../programs/haproxy/alerts.js';
import type { HaproxySource } from '../programs/haproxy/source.js';
import type { ImportedStack } from './import-stack.js';

/** Why HAProxy's word on a configuration is missing, or may not be that of the user's release. */
export interface Unchecked {
  file: string;
  why: string;
}

const MOST_SHOWN = 10;
const ENDED = /^checked$/m;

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
  const byScript = new Map(deployment.parsed.haproxy.proxies.map((one) => [writeScript(one), one.source]));
  const unchecked: Unchecked[] = [];
  for (const [script, own] of byScript) {
    const file = own.files.map(({ path }) => basename(path)).join(', ');
    const { said, failure } = mayBeRewritten
      ? { said: '', failure: 'a command may change it before HAProxy starts' }
      : await askHaproxy(script, suite, logBuild);
    if (failure !== undefined) {
      unchecked.push({ file, why: `HAProxy has not checked ${file}: ${failure}` });
      continue;
    }
    const { refusals, ofOtherRelease } = sortAlerts(said, own);
    const name = `HAProxy ${/^HAProxy version ([\d.]+)/m.exec(said)?.[1]}`;
    if (refusals.length > 0) throw describeRefusal(`${name} refuses ${file}:`, refusals, own);
    for (const words of ofOtherRelease.slice(0, MOST_SHOWN))
      unchecked.push({ file, why: `your release may accept what ${name} refuses: ${words}` });
  }
  return unchecked;
}

/** Returns the releases of a stack, with those of the command's options in their place. */
export function chooseReleases(stack: WrittenPackages, { suite, versions }: WrittenPackages): WrittenPackages {
  return { suite: suite ?? stack.suite, versions: { ...stack.versions, ...versions } };
}

function describeRefusal(heading: string, refusals: readonly string[], { reading }: HaproxySource): UsageError {
  const more = refusals.length > MOST_SHOWN ? [`and ${refusals.length - MOST_SHOWN} more`] : [];
  const ofRelease = " If your own release accepts it, add `--running haproxy: 'X.Y'` to audit-answers.yaml.";
  return new UsageError([heading, ...refusals.slice(0, MOST_SHOWN), ...more].join('\n'), {
    code: 'HAPROXY_REFUSED',
    hint: `Correct the file, and check it with \`haproxy -c -f FILE\`.${reading.release === undefined ? ofRelease : ''}`,
  });
}

/** The script goes to the container's input, since files and variables hold secrets. `-dr` lets unknown names pass. */
function writeScript({ launch, source: { files } }: { launch: Launch; source: HaproxySource }): string {
  const variables = Object.entries(variablesOf(launch.env)).filter(
    ([name]) => /^\w+$/.test(name) && !/^(PATH$|LD_)/.test(name) && files.some(({ text }) => text.includes(name)),
  );
  const command = [
    ...['env', ...variables.map(([name, value]) => `${name}=${value}`), 'timeout', '20', 'haproxy', '-c', '-dr'],
    ...files.flatMap((_file, index) => ['-f', checkedPath(index)]),
  ];
  return [
    'set -e',
    // Only the tool that renders a text knows how it ends.
    ...files.map(
      ({ text, bytes = Buffer.from(`${text}\n`) }, index) =>
        `echo ${bytes.toString('base64')} | base64 -d > ${checkedPath(index)}`,
    ),
    'haproxy -v',
    `${command.map(shellQuoted).join(' ')} </dev/null 2>&1 || [ $? = 1 ]`,
    'echo checked\n',
  ].join('\n');
}

/** Uses the docker command, since loading the engine's client would take a third of a static audit's time. */
async function askHaproxy(
  script: string,
  suite: Suite,
  logBuild: ((line: string) => void) | undefined,
  image = imageName('haproxy', tagOf(contentHash(undefined, suite))),
): Promise<{ said: string; failure?: string }> {
  const labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runLabelOf(newRunOwner(false)), [ROLE_LABEL]: 'helper' };
  const { stdout, stderr, code, timedOut } = await execa(
    findProgram('docker') ?? 'docker',
    [
      ...['run', '--rm', '--interactive', '--pull=never', '--network=none', '--cap-drop=ALL', '--log-driver=none'],
      ...Object.entries(labels).map(([name, value]) => `--label=${name}=${value}`),
      ...['--entrypoint=bash', image, '-s'],
    ],
    { input: script, reject: false, timeout: timeout('helperContainer') },
  );
  if (ENDED.test(stdout)) return { said: stdout };
  const fail = (failure: string): { said: string; failure: string } => ({ said: '', failure });
  if (code === 'ENOENT') return fail('there is no docker command');
  if (timedOut) return fail('the Docker engine does not answer');
  if (!/no such image|image not known/i.test(stderr))
    return fail(firstLine(stderr.replace(/^docker: /, '')) || 'it ended without an answer');
  if (!logBuild)
    return fail('its image is not built; `patroni-chaos validate --config` builds it, and checks the file');
  return askHaproxy(script, suite, undefined, await buildImage(suite, logBuild));
}

async function buildImage(suite: Suite, log: (line: string) => void): Promise<string> {
  const { connectEngine } = await import('../../infra/docker/engine.js');
  const { stackImages } = await import('../../infra/setup/stack-images.js');
  const needs = { composeFiles: [], packages: packagesOf({ suite }) };
  return (await stackImages(await connectEngine(), needs, { targets: ['haproxy'], log })).names.haproxy;
}
