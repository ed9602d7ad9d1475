import { askForVariable } from '../cluster/deployment/facts.js';
import type { NextStep } from '../cluster/deployment/origin.js';
import { splitLines, type Source } from '../cluster/deployment/source.js';
import type { Difference } from '../cluster/topology/changes.js';
import { formatFlags } from '../core/shell.js';
import type { Objectives } from './rules/rule.js';
import type { Input } from './input.js';
import type { Questions } from './result.js';

/** What a user can do about a doubt. A step is one that works with the source that was given. */

const ANY_HOSTS = '--ssh HOSTS';
/** The options that state a fact, which the file of answers takes too. */
const FACT =
  /^(--(?:watchdog|nodes|running|extra-vars|show-config|env-file|patroni|haproxy|pgbouncer|etcd|keepalived|vip-manager)) (?:(\S+)=)?(\S+)/;
const NOTES: Readonly<Record<string, string>> = {
  '--show-config': 'the output of patronictl show-config',
  '--extra-vars': "for a task's result, a map: {rc: 0}",
};
/** More unknown variables of Ansible than this probably come from the environment, if that is unknown too. */
const MOST_VARIABLES = 5;
const OF_EACH_HOST = ['--patroni', '--etcd', '--keepalived', '--vip-manager'];

/** `option` is the one that the doubt asks for. Where none can answer it, the step is a drill on the user's cluster. */
export function chooseStep(option: string | undefined, input: Input, objectives: Objectives = {}): NextStep {
  const { place = {}, stackFile } = input;
  const limits = formatLimits(objectives);
  const where = formatFlags(place) || ANY_HOSTS;
  const drill: NextStep = { command: `patroni-chaos drill ${where}${limits}`, breaksCluster: true };
  if (option === undefined) return drill;
  const [flag] = option.split(' ');
  if (flag === '--ssh' || flag === '--kube') {
    if (place.compose !== undefined || place.kube !== undefined) return drill;
    if (place.ssh !== undefined) return { option };
    return { option, command: `patroni-chaos audit ${flag === '--ssh' ? ANY_HOSTS : option}${limits}` };
  }
  if (flag === '--running' || !FACT.test(option)) return { option };
  if (place.ssh !== undefined || place.kube !== undefined) return drill;
  // A stack file takes no further facts, but the files that it was made of do.
  return stackFile ? { option, command: `patroni-chaos audit FOLDER ${option}${limits}` } : { option };
}

function formatLimits({ rtoMs, rpoMs }: Objectives): string {
  const format = (ms: number | undefined): string | undefined =>
    ms === undefined ? undefined : ms === 0 ? '0' : ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
  const flags = formatFlags({ rto: format(rtoMs), rpo: format(rpoMs) });
  return flags && ` ${flags}`;
}

/** One sentence without its full stop. A drill is never named without what it does. */
export function describeStep({ option, command, breaksCluster }: NextStep): string {
  if (!breaksCluster) return `Settle it with \`${command ?? option}\``;
  return `Only the running cluster can tell: \`${command}\` prints a plan, and with \`--allow-faults\` it breaks that cluster`;
}

/** Returns the option for the variable of Ansible whose unknown value stands at an assumption's line. */
export function findVariableOption({ at, kind }: Difference, source: Source | undefined): string | undefined {
  if (kind !== 'assumed' && kind !== 'unread') return undefined;
  const files = source?.launches.flatMap((launch) => launch.files.filter(({ renderedBy }) => renderedBy === 'Ansible'));
  const lines = files?.filter(({ text }) => text.includes('{{')).flatMap(splitLines) ?? [];
  const names = lines
    .filter(({ path, line }) => `/${path}:${line}`.endsWith(`/${at}`))
    .flatMap(({ text }) => /\{\{ (\w+) \}\}/.exec(text)?.[1] ?? []);
  return names[0] === undefined ? undefined : askForVariable(names[0]);
}

/** Sorts the steps for all open doubts into lines for the file of answers, and whole commands. */
export function listQuestions(steps: readonly NextStep[], input: Input, objectives: Objectives): Questions | undefined {
  const { answersFile: file, place } = input;
  const options = steps.flatMap(({ option = '', command }) => (file && !command ? option : []));
  const variables = new Set(options.filter((one) => one.startsWith('--extra-vars')));
  const canWait = variables.size > MOST_VARIABLES && options.some((one) => one.startsWith('--env-file'));
  const lines = options.filter((one) => !(canWait && variables.has(one))).flatMap(formatAnswer);
  // A project that runs can answer everything at once.
  const offered = place?.compose !== undefined && steps.length > 0 ? [chooseStep(undefined, input, objectives)] : [];
  const commands = [...steps, ...offered].flatMap(({ command, breaksCluster = false }) =>
    command === undefined ? [] : [[command, { command, breaksCluster }] as const],
  );
  if (lines.length + commands.length === 0) return undefined;
  return { file, lines: [...new Set(lines)], commands: [...new Map(commands).values()] };
}

function formatAnswer(option: string): string[] {
  const [, flag, name, value] = FACT.exec(option) ?? [];
  if (flag === undefined) return [];
  if (value === 'FILE' && OF_EACH_HOST.includes(flag)) return [`${flag}: [FILE, FILE]  # of each host, as it runs`];
  const note = NOTES[flag] === undefined ? '' : `  # ${NOTES[flag]}`;
  return [`${flag}${name === undefined ? '' : ` ${name}`}: ${value}${note}`];
}
