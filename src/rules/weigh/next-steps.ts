import {
  askForVariable,
  CLUSTER_OPTION,
  DRILL_OPTION,
  ENTRY_OPTION,
  NODES_OPTION,
  RESTART,
  UNIT_OPTION,
} from '../../cluster/source/facts.js';
import type { NextStep } from '../../cluster/source/origin.js';
import { splitLines, type Source } from '../../cluster/source/source.js';
import type { Change } from '../../cluster/topology/changes.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';
import { formatBlock } from '../../deployment/answer-block.js';
import { tabulateImport } from '../../deployment/sources/table/tabulate.js';
import { formatFlags } from '../../core/shell.js';
import type { Objectives } from '../rule.js';
import type { Untested, Questions } from './standard.js';
import type { Input } from '../../deployment/input/input.js';

/** What a user can do about a doubt. A step is one that works with the source that was given. */

/** The facts that a word states. A file is no short answer, and its copy often leaves further doubts. */
const SHORT_FACT = /^--(watchdog|nodes|entry|running|extra-vars) /;
const MOST_QUESTIONS = 5;
/** Settings that differ among the hosts, while `--extra-vars` gives all of them one value. */
const OF_ONE_HOST = /^\s*name:|connect_address|listen|advertise|ETCD_NAME/i;

type OpenStep = NextStep & Pick<Untested, 'acceptable'>;
type Doubt = Partial<Pick<Change, 'option' | 'kind'>>;

/** Returns a short answer, or else the command that reads the cluster. Only what no reading settles gets a drill. */
export function chooseStep({ option, kind = 'assumed' }: Doubt, input: Input, objectives: Objectives = {}): NextStep {
  const isRunning = input.imported?.source.hosts !== undefined;
  const drill: NextStep = {
    command: `patroni-chaos drill ${formatPlace(input, { cluster: undefined })}${formatLimits(objectives)}`,
    breaksCluster: true,
  };
  if (option === DRILL_OPTION || (option === undefined && kind !== 'unread' && kind !== 'assumed')) return drill;
  const [flag = ''] = option?.split(' ') ?? [];
  if (flag === CLUSTER_OPTION || flag === '--running' || flag === '--entry' || flag === '--accept') return { option };
  if (isRunning) {
    if (flag === '--dsn' || (option === '--ssh HOST' && input.place?.ssh !== undefined)) return { option };
    return kind === 'assumed' ? drill : {};
  }
  if (SHORT_FACT.test(option ?? '') && !input.stackFile) return { option };
  return { option, command: formatReading(input, objectives, flag === '--kube' ? option : undefined) };
}

function formatReading(input: Input, objectives: Objectives, where = formatPlace(input, { map: [] })): string {
  return `patroni-chaos audit ${where} --static${formatLimits(objectives)}`;
}

function formatPlace({ place }: Input, without: Input['place']): string {
  return formatFlags({ ...place, ...without }) || '--ssh HOSTS';
}

function formatLimits({ rtoMs, rpoMs }: Objectives): string {
  const format = (ms: number | undefined): string | undefined =>
    ms === undefined ? undefined : ms === 0 ? '0' : ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
  const flags = formatFlags({ rto: format(rtoMs), rpo: format(rpoMs) });
  return flags && ` ${flags}`;
}

/** One sentence without its full stop. A drill is never named without what it does. */
export function describeStep({ option, command, breaksCluster }: NextStep): string {
  if ((command ?? option) === undefined) return 'Audit again once it can be read';
  if (option === CLUSTER_OPTION) return `Settle it with the block \`cluster\` of ${ANSWERS_FILE}`;
  if (!breaksCluster) return `Settle it with \`${command ?? option}\``;
  return `Only the running cluster can tell: \`${command}\` prints a plan, and with \`--allow-faults\` it breaks that cluster`;
}

/** Returns the option for the variable of Ansible whose unknown value stands at an assumption's line. */
export function findVariableOption({ at, kind }: Change, source: Source | undefined): string | undefined {
  if (kind !== 'assumed' && kind !== 'unread') return undefined;
  const files = source?.launches.flatMap((launch) => launch.files.filter(({ renderedBy }) => renderedBy === 'Ansible'));
  const lines = files?.filter(({ text }) => text.includes('{{')).flatMap(splitLines) ?? [];
  const own = lines.filter(({ path, line }) => `/${path}:${line}`.endsWith(`/${at}`));
  const [name, second] = new Set(own.flatMap(({ text }) => text.match(/(?<=\{\{ )\w+(?= \}\})/g) ?? []));
  if (name === undefined || second !== undefined || own.some(({ text }) => OF_ONE_HOST.test(text))) return undefined;
  return askForVariable(name);
}

/** Returns the few short answers that settle all these doubts, or else one command. */
export function listQuestions(given: readonly OpenStep[], input: Input, objectives: Objectives): Questions | undefined {
  if (given.length === 0) return undefined;
  const { answersFile: file } = input;
  // A container has no unit that could be given.
  const isInContainers = input.imported?.source.launches.some(({ compose }) => compose);
  const steps = given.map((one) =>
    isInContainers && one.option === UNIT_OPTION ? { ...one, option: `--accept ${RESTART}=REASON` } : one,
  );
  const facts = steps.flatMap(({ option, command }) => (command === undefined ? (option ?? []) : []));
  const rest = steps.filter(({ option, command }) => command !== undefined || option === undefined);
  const acceptances = rest.flatMap(({ acceptable = [] }) => acceptable.map((name) => `--accept ${name}=REASON`));
  const options = [...new Set([...facts, ...acceptances])];
  const decides = options.length <= MOST_QUESTIONS && rest.every(({ acceptable }) => acceptable !== undefined);
  const canReadMore = !input.imported?.source.hosts && facts.some((option) => SHORT_FACT.test(option));
  if (rest.some(({ command, breaksCluster }) => command && !breaksCluster) || (!decides && canReadMore)) {
    const pods = steps.find(({ option }) => option?.startsWith('--kube'))?.option;
    return { file, lines: [], commands: [{ command: formatReading(input, objectives, pods), breaksCluster: false }] };
  }
  const command = steps.find(({ breaksCluster }) => breaksCluster)?.command;
  const commands = command === undefined ? [] : [{ command, breaksCluster: true }];
  if (!decides) return commands.length > 0 ? { file, lines: [], commands } : undefined;
  const hasBlock = options.includes(CLUSTER_OPTION);
  if (file === undefined && !hasBlock) return { lines: [], options, commands };
  // The block states the nodes and the entry too.
  const others = options.filter((one) => !hasBlock || ![CLUSTER_OPTION, NODES_OPTION, ENTRY_OPTION].includes(one));
  const block = hasBlock && input.imported ? formatBlock(tabulateImport(input.imported)).split('\n') : [];
  return { file: file ?? ANSWERS_FILE, lines: [...others.map(formatAnswer), ...block], commands };
}

/** Returns an option as a line of the file of answers. */
export function formatAnswer(option: string): string {
  const line = option.replace(/[ =](?=[^ =]+$)/, ': ');
  return line.replace(/^--accept (.*)/, '$1  # the verdict then does not cover it');
}
