import { DRILL_OPTION } from '../../cluster/source/facts.js';
import { formatList } from '../../deployment/describe.js';
import { ANSWERS_FILE, isAnswerable } from '../../deployment/input/answers.js';
import type { Answer, OpenQuestion } from '../../scenario/file/files-say.js';
import { sentence } from '../../verdict/judge/checks/check.js';
import { grouped } from '../../verdict/judge/events/grouped.js';
import type { Warning } from '../rule.js';
import { formatAnswer } from '../weigh/next-steps.js';
import type { UntestedPart } from '../weigh/standard.js';
import { dropLine, listBlamedLines } from './blamed-lines.js';
import { describeFix } from './describe-fix.js';
import type { Question } from './question.js';

/** Turns what a run cannot know into a question that a DBA can answer, with the step for each answer. */

const DRILL: Answer = {
  text: 'Only your running cluster can tell. `patroni-chaos drill` tests it, and breaks it to do so.',
};

/** The lines of one name that the twin treats alike. */
interface Subject extends UntestedPart {
  /** "bind 127.0.0.1:5000 (haproxy.cfg:7)" */
  named: string;
  /** `why` without its first word, which only repeats the kind. */
  detail: string;
}

type Ask = (subject: Subject, question: Question) => OpenQuestion;

/** The assumptions that users meet most often, by their names. Any other is asked in the words of its difference. */
const ASSUMPTIONS: Readonly<Record<string, Ask>> = {
  bind: (subject, question) => ({
    text: `Do your applications run on HAProxy's own host? It listens only there: ${subject.named}.`,
    ifSo: accept(subject.name, "the applications run on HAProxy's host", question),
    ifNot: { text: 'Bind that port to an address that they can reach, and reload HAProxy.' },
  }),
  'node-count': (subject, question) => ({
    text: 'Does your cluster have three Patroni nodes? Your files do not tell, and the result depends on it.',
    ifSo: state('--nodes 3', question) ?? accept(subject.name, 'there are three nodes', question),
    ifNot: { text: 'Give --config a folder with the file of each node.' },
  }),
  'data-checksums': (subject, question) => ({
    text: 'Does `SHOW data_checksums` say on? Without checksums or wal_log_hints, pg_rewind cannot run.',
    ifSo: accept(subject.name, 'they are on', question),
    ifNot: { text: 'Set `wal_log_hints: on` under postgresql.parameters, and restart PostgreSQL.' },
  }),
  'bootstrap.dcs': ({ named, detail }, question) => ({
    text: `Should all nodes have the same bootstrap.dcs? Only that of the node which creates the cluster counts, and ${named}: ${detail}.`,
    ifSo: { text: 'Make that section the same in all files.' },
    ifNot: state('--show-config FILE', question) ?? DRILL,
  }),
};

/** Returns one question for each name and reason among these parts. */
export function askAboutParts(parts: readonly UntestedPart[], question: Question): OpenQuestion[] {
  return [...grouped(parts, ({ name, why }) => `${name} ${why}`).values()].flatMap((same) => {
    const [first] = same;
    if (!first) return [];
    const detail = first.why.replace(/^(assumed|left out|not read|not filled in|changed|added): /, '');
    const subject = { ...first, named: nameParts(same), detail };
    const ask = first.kind === 'assumed' ? (ASSUMPTIONS[first.name] ?? askAssumed) : askLeftOut;
    return ask(subject, question);
  });
}

/** "on_start and on_stop (db1.yml:30 and db2.yml:30)" */
function nameParts(parts: readonly UntestedPart[]): string {
  const lines = listPartLines(parts);
  const first = [...grouped(lines, dropLine).values()].flatMap(([line]) => line ?? []);
  return formatList(parts.map(({ was }) => was)) + (first.length > 0 ? ` (${formatList(first)})` : '');
}

export function listPartLines(parts: readonly UntestedPart[]): string[] {
  return [...new Set(parts.map(({ at }) => at).filter((at) => at !== 'not known'))];
}

function askAssumed({ name, named, detail, option, changesSettings }: Subject, question: Question): OpenQuestion {
  const fact = state(option, question);
  return {
    text: `Is this assumption about ${named} true? ${sentence(detail)}`,
    ifSo: changesSettings ? (fact ?? DRILL) : accept(name, 'the assumption is true', question),
    ifNot: fact ?? { text: 'Correct your files, so that they show what your cluster runs with.' },
  };
}

function askLeftOut({ name, named, detail, kind, option, changesSettings }: Subject, question: Question): OpenQuestion {
  const fact = state(option, question);
  if (changesSettings)
    return {
      text: `Which settings does ${named} put in force? Your files do not show them: ${detail}.`,
      ifSo: fact ?? DRILL,
    };
  const text =
    name === 'callbacks'
      ? `Do your clients need a callback to reach the new leader, say to move a virtual IP? The test runs none of your scripts: ${named}.`
      : kind === 'unread'
        ? `Does ${named} change a setting that matters in this failure? It was not read: ${detail}.`
        : `Does ${named} play a part in this failure? It was not tested: ${detail}.`;
  const otherwise =
    kind === 'unread' ? { text: 'Write those settings into the files that you give to --config.' } : DRILL;
  return { text, ifSo: fact ?? otherwise, ifNot: accept(name, 'it plays no part in a failover', question) };
}

export function askForDynamicConfig(question: Question): OpenQuestion {
  return {
    text: 'Do commits wait for a standby? Your files have no bootstrap.dcs, so `synchronous_mode` is unknown.',
    ifSo: state('--show-config FILE', question) ?? DRILL,
    ifNot: { text: 'A failover can lose writes. Add `--set synchronous_mode=on` to try synchronous replication.' },
  };
}

/** Asks for the assumption on which a warning rests. */
export function askAboutAssumption(warning: Warning, question: Question): OpenQuestion {
  const { about, text, restsOn } = warning;
  const { subject = '', assumed = '', option = '' } = restsOn ?? {};
  const [, accepted] = /^--accept (.*)=/.exec(option) ?? [];
  const denial = accepted === about ? accept(about, 'the assumption is not true', question) : state(option, question);
  return {
    text: `If ${subject} is as assumed (${assumed}), is this true of your cluster? ${sentence(text, ['pg_hba'])}`,
    at: listBlamedLines(warning, question),
    fix: describeFix(warning, question),
    ifNot: denial ?? (accepted === undefined ? DRILL : { text: 'Give --config the files that are missing.' }),
  };
}

/** Asks whether applications use a login or a route that a failover cuts off. The test's own load does not use it. */
export function askAboutLockOut(warning: Warning, question: Question): OpenQuestion {
  return {
    text: `Does this concern one of your applications? ${sentence(warning.text, ['pg_hba'])}`,
    at: listBlamedLines(warning, question),
    fix: describeFix(warning, question),
    ifNot: accept(warning.about, 'no application connects that way', question),
  };
}

export function askAboutForecast(warning: Warning, question: Question): OpenQuestion {
  return {
    text: `Can this happen in your cluster, although this run has not shown it? ${sentence(warning.text)}`,
    at: listBlamedLines(warning, question),
    fix: describeFix(warning, question),
    ifNot: accept(warning.about, 'it cannot happen in our cluster', question),
  };
}

/** The reason is the answer itself, so the line can be copied as it is. */
function accept(name: string, reason: string, { input }: Question): Answer {
  return { text: `Add this line to ${input.answersFile ?? ANSWERS_FILE}:`, line: `${name}: ${reason}` };
}

/** The step that tells us a fact; undefined if no line can. Capitals in `option` stand for the true value. */
function state(option: string | undefined, { input }: Question): Answer | undefined {
  const [flag = '', value = ''] = option === DRILL_OPTION ? [] : (option?.split(' ') ?? []);
  if (!isAnswerable(flag)) return undefined;
  if (!input.imported) return { text: `Write the stack file again with \`patroni-chaos import ${option}\`.` };
  const file = input.answersFile ?? ANSWERS_FILE;
  if (flag === '--show-config')
    return {
      text: `Save the output of \`patronictl show-config\` as show-config.yml beside ${file}, and add this line to the latter:`,
      line: '--show-config: show-config.yml',
    };
  const [placeholder] = /[A-Z]+$|\w+\|\w+$/.exec(value) ?? [];
  const filled =
    placeholder === undefined
      ? ''
      : `, with ${placeholder === 'FILE' ? "that file's path" : 'your own value'} in place of ${placeholder}`;
  return { text: `Add this line to ${file}${filled}:`, line: formatAnswer(`${flag} ${value}`) };
}
