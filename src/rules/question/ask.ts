import { DCS_UNIT_OPTION, DRILL_OPTION, RESTART, UNIT_OPTION } from '../../cluster/source/facts.js';
import { shellQuoted } from '../../core/shell.js';
import { POSTGRES_CONF } from '../../deployment/sources/folder/postgres-conf.js';
import { UNREAD_PATRONI } from '../../deployment/sources/folder/unread-patroni.js';
import { findHiddenVariables, findOverruling, isLeftOut, listOpenParts } from '../weigh/untested.js';
import { formatAnyOf } from '../../deployment/describe.js';
import { HOSTS_OF_SITES } from '../../deployment/sites.js';
import { ANSWERS_FILE, isAnswerable } from '../../deployment/input/answers.js';
import type { Answer, OpenQuestion } from '../../scenario/file/files-say.js';
import { formatList, sentence } from '../../core/words.js';
import { HBA_OPTION } from '../hba.js';
import type { Warning } from '../rule.js';
import { formatAnswer } from '../weigh/next-steps.js';
import { blamesAccount } from '../weigh/scope.js';
import type { Untested, UntestedPart } from '../weigh/standard.js';
import { dropLine, listBlamedLines } from './blamed-lines.js';
import { describeFileAnswer } from './describe-file-answer.js';
import { describeFix } from './describe-fix.js';
import type { Question } from './question.js';

/** Turns what a run cannot know into a question that a DBA can answer, with the step for each answer. */

const DRILL: Answer = {
  text: 'Only your running cluster can tell. `patroni-chaos drill` tests it, and breaks it to do so.',
};

/** A copy of patroni.yml does not show the variables that a container's own script exports. */
const STATE_VARIABLES: Answer = {
  text: "Add the `PATRONI_*` variables that set this to the `environment` of each node's service. For its addresses, give `PATRONI_POSTGRESQL_CONNECT_ADDRESS` and `PATRONI_RESTAPI_CONNECT_ADDRESS` the service's name and port.",
};

const STATE_LOGINS: Answer = {
  text: "Add the logins that the nodes use to the `environment` of each node's service: `PATRONI_SUPERUSER_USERNAME`, `PATRONI_SUPERUSER_PASSWORD`, `PATRONI_REPLICATION_USERNAME` and `PATRONI_REPLICATION_PASSWORD`.",
};

const MEASURE_WITHOUT = 'measure without it';

/** The lines that the twin treats alike, and that one step settles. */
interface Subject extends UntestedPart {
  /** "bind 127.0.0.1:5000 (haproxy.cfg:7)" */
  named: string;
  /** The names with which the user accepts them all. */
  names: string[];
  files: string[];
  /** `why` without its first word, which only repeats the kind. */
  detail: string;
}

type Ask = (subject: Subject, question: Question) => OpenQuestion;

/** The assumptions that users meet most often, by their names or options. Any other is asked in the words of its difference. */
const ASSUMPTIONS: Readonly<Record<string, Ask>> = {
  bind: (subject, question) => ({
    text: `Do your applications run on HAProxy's own host? It listens only there: ${subject.named}.`,
    ifSo: accept(subject.name, "the applications run on HAProxy's host", question),
    ifNot: { text: 'Bind that port to an address that they can reach, and reload HAProxy.' },
  }),
  ip_nonlocal_bind: ({ name, named }, question) => ({
    text: `Does \`sysctl net.ipv4.ip_nonlocal_bind\` say 1 on each host of HAProxy? With the kernel's default, 0, HAProxy cannot start with ${named} while another host has that address.`,
    ifSo: accept(name, 'it is 1 on each host of HAProxy', question),
    ifNot: {
      text: 'Set it to 1, now and in sysctl.conf. For an IPv6 address, the setting is net.ipv6.ip_nonlocal_bind.',
    },
  }),
  [DCS_UNIT_OPTION]: ({ names, named, at, option }, question) => ({
    text: `Does systemd read ${dropLine(at)}? Unlike a shell, it keeps a comment or a variable as part of the value of ${named}.`,
    ifSo: state(option, question) ?? readCluster(option),
    ifNot: accept(names, 'a shell or Compose reads it', question),
  }),
  [POSTGRES_CONF]: (subject, question) => ({
    text: `Does a node run with ${subject.named}? The test cluster does not. \`SHOW\` tells what is in force.`,
    ifSo: {
      text: 'Move it to postgresql.parameters in patroni.yml to have it tested, or remove it and reload PostgreSQL.',
    },
    ifNot: accept(subject.name, 'no node has it in force', question),
  }),
  [HOSTS_OF_SITES]: ({ was }, question) => ({
    text: `What is ${was}? Your files do not tell, and a site takes its hosts with it.`,
    ifSo: question.input.imported
      ? {
          text: `Add a line for each site to ${question.input.answersFile ?? ANSWERS_FILE}. A site need not have a Patroni node:`,
          line: '--site NAME: [HOSTS]',
        }
      : { text: 'List them under `layout.sites` in the stack file, and remove this assumption from its `changes`.' },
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

/**
 * Returns the questions about these parts. All open parts that one answer settles share a question, whatever they
 * affect.
 */
export function askAboutParts(parts: readonly UntestedPart[], question: Question): OpenQuestion[] {
  const asksForAll = [askAssumed, askUnread, askUndeployed, askAboutDocument, ASSUMPTIONS[DCS_UNIT_OPTION]];
  const keyOf = (part: UntestedPart): string => {
    const { why, name, option, changesSettings, file } = part;
    if (!asksForAll.includes(chooseAsk(part))) return JSON.stringify([why, name]);
    const reason = chooseAsk(part) === askUnread && option === '--env-file FILE' ? '' : why;
    return JSON.stringify([reason, option, changesSettings, !file]);
  };
  const all = Map.groupBy(listOpenParts(question.input), keyOf);
  return [...new Set(parts.map(keyOf))].flatMap((key) => {
    const same = all.get(key) ?? [];
    const [first] = same;
    if (!first) return [];
    const fate = /^(assumed|left out|not read|not filled in|changed|added|kept, but in no drill): /;
    const detail = [...new Set(same.map(({ why }) => why.replace(fate, '')))].join(', or ');
    const byName = Map.groupBy(same, ({ name }) => name);
    const files = [...new Set(same.flatMap(({ file }) => file ?? []))];
    const named = formatAnyOf([...byName.values()].map(nameParts));
    const subject = { ...first, named, names: [...byName.keys()], files, detail };
    return chooseAsk(first)(subject, question);
  });
}

function chooseAsk(part: UntestedPart): Ask {
  if (part.guess === 'route') return askAboutDocument;
  if (part.kind === 'assumed' && part.file !== undefined) return askUndeployed;
  if (part.kind === 'assumed') return ASSUMPTIONS[part.name] ?? ASSUMPTIONS[part.option ?? ''] ?? askAssumed;
  if (part.kind !== 'unread' || isLeftOut(part)) return askUntested;
  return part.name === UNREAD_PATRONI ? askForPatroni : askUnread;
}

/** "on_start and on_stop (db1.yml:30 and db2.yml:30)" */
function nameParts(parts: readonly UntestedPart[]): string {
  const lines = listPartLines(parts);
  const first = [...Map.groupBy(lines, dropLine).values()].flatMap(([line]) => line ?? []);
  // A whole file needs no line.
  if (parts.every(({ was, at }) => `/${at}`.endsWith(`/${was}:1`))) return formatList(first.map(dropLine));
  return formatList(parts.map(({ was }) => was)) + (first.length > 0 ? ` (${formatList(first)})` : '');
}

export function listPartLines(parts: readonly UntestedPart[]): string[] {
  return [...new Set(parts.map(({ at }) => at).filter((at) => at !== 'not known'))];
}

function askAssumed({ names, named, detail, option, changesSettings }: Subject, question: Question): OpenQuestion {
  const fact = state(option, question);
  return {
    text: `Is this assumption about ${named} true? ${sentence(detail)}`,
    ifSo: changesSettings ? (fact ?? readCluster(option)) : accept(names, 'the assumption is true', question),
    ifNot: fact ?? { text: 'Correct your files, so that they show what your cluster runs with.' },
  };
}

/** The twin cannot run the part as the user has it. Whatever it does, the user can choose a verdict that leaves it out. */
function askUntested(subject: Subject, question: Question): OpenQuestion {
  const { name, named, detail, option } = subject;
  const [text, reason] = isLeftOut(subject)
    ? [`Do you want a verdict without ${named}? It cannot be tested here: ${detail}.`, MEASURE_WITHOUT]
    : [
        `Do you want a verdict although the test cluster differs in ${named}? ${sentence(detail)}`,
        'measure with this difference',
      ];
  const ofCallbacks = ' If a callback leads your clients to the new leader, their outage is then not measured.';
  return {
    text: name === 'callbacks' ? text + ofCallbacks : text,
    ifSo: accept(name, reason, question),
    ifNot: state(option, question) ?? (option?.startsWith('--ssh') ? readCluster(option) : DRILL),
  };
}

function askUnread(subject: Subject, question: Question): OpenQuestion {
  const { names, files, named, detail, changesSettings } = subject;
  const ifSo = supplyUnread(subject, question, files);
  if (changesSettings)
    return { text: `Which settings does ${named} put in force? Your files do not show them: ${detail}.`, ifSo };
  return {
    text: `Does ${named} change a setting that matters in this failure? The test assumes that it does not. It was not read: ${detail}.`,
    ifSo,
    ifNot: accept(names, 'it changes no setting that matters', question),
  };
}

/** Asks about the file of a proxy that the user's project does not deploy. */
function askUndeployed(subject: Subject, question: Question): OpenQuestion {
  return {
    text: `Do applications connect through a program that runs with ${subject.named}? Your project does not deploy it.`,
    ifSo: supplyUnread(subject, question, subject.files),
    ifNot: accept(subject.names, 'no application connects that way', question),
  };
}

function askAboutDocument({ names, named, option }: Subject, question: Question): OpenQuestion {
  return {
    text: `Do applications connect through a proxy that ${named} describes? The test cluster has none.`,
    ifSo: state(option, question) ?? readCluster(option),
    ifNot: accept(names, 'no application connects that way', question),
  };
}

function askForPatroni(subject: Subject, question: Question): OpenQuestion {
  return {
    text: `Does your Patroni have settings of its own, such as ttl? The test cluster has Patroni's defaults, since ${subject.detail}.`,
    ifSo: { text: `Put the patroni.yml of each node beside your other files. Or ${describeImport(subject.option)}` },
    ifNot: accept(subject.name, "our cluster has Patroni's defaults", question),
  };
}

/** The step after which an unread part is read. */
function supplyUnread({ file, option }: UntestedPart, question: Question, files = [file ?? '']): Answer {
  if (file === undefined || !question.input.imported) return state(option, question) ?? readCluster(option);
  return {
    text: 'If your hosts have another version of it, put that in its place. Otherwise add this to your command:',
    line: files.map((one) => `--config ${shellQuoted(one)}`).join(' '),
  };
}

function readCluster(option: string | undefined): Answer {
  return { text: `Give --config the files as your hosts have them, and no others. Or ${describeImport(option)}` };
}

function describeImport(option: string | undefined): string {
  const place = option?.startsWith('--kube') ? option : '--ssh HOSTS';
  return `read the running cluster with \`patroni-chaos import ${place} -o stack.yaml\`, and use \`--config stack.yaml\`.`;
}

/** Asks for a release, or for what restarts Patroni. `effect` says how the answer turns the verdict. */
export function askAboutGuess({ option }: Untested, effect: string | undefined, question: Question): OpenQuestion {
  if (option !== UNIT_OPTION)
    return { text: `Which release do you run? ${effect}`, ifSo: state(option, question) ?? readCluster(option) };
  return {
    text: `Does a supervisor restart a crashed Patroni at once? Your files have no unit of Patroni. ${effect}`,
    ifSo: accept(RESTART, 'a supervisor restarts it at once', question),
    ifNot: { text: 'Put the unit beside your other files. `systemctl cat patroni > patroni.service` writes it.' },
  };
}

export function askForDynamicConfig(question: Question): OpenQuestion {
  return {
    text: 'Do commits wait for a standby? Your files have no bootstrap.dcs, so `synchronous_mode` is unknown.',
    ifSo: state('--show-config FILE', question) ?? readCluster(undefined),
    ifNot: { text: 'A failover can lose writes. Add `--set synchronous_mode=on` to try synchronous replication.' },
  };
}

/** Asks for the assumption on which a warning rests. */
export function askAboutAssumption(warning: Warning, question: Question): OpenQuestion {
  const { about, text, restsOn, actedOut } = warning;
  const { subject = '', assumed = '', option = '' } = restsOn ?? {};
  const [, accepted] = /^--accept (.*)=/.exec(option) ?? [];
  const unread = findOverruling(question.input, warning);
  const denial =
    accepted === about
      ? accept(about, actedOut?.denial ?? 'the assumption is not true', question)
      : state(option, question);
  const hasHiddenVariables = !unread && findHiddenVariables(question.input, warning) !== undefined;
  const isOfProject = question.input.imported?.source.launches.some(({ compose }) => compose);
  const stateVariables = blamesAccount(warning) ? STATE_LOGINS : STATE_VARIABLES;
  const showFiles = hasHiddenVariables && isOfProject ? stateVariables : readCluster(option);
  return {
    text:
      actedOut?.question ?? `If ${subject} is as assumed (${assumed}), is this true of your cluster? ${sentence(text)}`,
    at: listBlamedLines(warning, question),
    fix: describeFix(warning, question),
    ifNot:
      denial ??
      (unread && !isLeftOut(unread) ? supplyUnread(unread, question) : option === DRILL_OPTION ? DRILL : showFiles),
  };
}

/** Asks whether applications use a login or a route that a failover cuts off. The test's own load does not use it. */
export function askAboutLockOut(warning: Warning, question: Question): OpenQuestion {
  return {
    text: `Does this concern one of your applications? ${sentence(warning.text)}`,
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
function accept(names: string | readonly string[], reason: string, { input }: Question): Answer {
  const lines = [names].flat().map((name) => `${name}: ${reason}`);
  const what = lines.length > 1 ? 'these lines' : 'this line';
  return { text: `Add ${what} to ${input.answersFile ?? ANSWERS_FILE}:`, line: lines.join('\n') };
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
  if (option === HBA_OPTION)
    return {
      text: `Copy the pg_hba.conf of a running node beside ${file}, and add this line to the latter. If it names files for ${flag} already, add ${value} to those, as in [FILE, ${value}].`,
      line: formatAnswer(option),
    };
  const [placeholder] = /[A-Z]+$|\w+\|\w+$/.exec(value) ?? [];
  const line = formatAnswer(`${flag} ${value}`);
  if (placeholder === 'FILE') return { text: `${describeFileAnswer(flag, input)} Add this line to ${file}:`, line };
  const filled = placeholder === undefined ? '' : `, with your own value in place of ${placeholder}`;
  return { text: `Add this line to ${file}${filled}:`, line };
}
