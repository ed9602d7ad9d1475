import { posix } from 'node:path';
import { ANSWERS, type Answer, type Check, type Probe } from '../../../../cluster/components/keepalived/check.js';
import type { Statement } from '../../../../cluster/components/keepalived/statements.js';
import type { World } from './probes.js';
import { isKnownCommand, Shell } from './shell.js';
import { ensure, Unreadable } from './syntax.js';

/** Turns a command of a keepalived.conf into data, by working out its exit code for each answer that it can get. */

export type ScriptContext = Omit<World, 'ask' | 'processes'>;

/** The keywords whose first value is a command. */
export const RUNS_COMMAND =
  /^(script|notify(_(master|backup|fault|stop|deleted|master_rx_lower_pri))?|(\w*notify_fifo|startup|shutdown)_script)$/;

const MOST_QUESTIONS = 3;
const OPERATOR = /^(\||&&|;$|\d?>|&>)/;

/** keepalived takes the first quoted value, and splits that by its own quotes and escapes (lib/notify.c). */
export function commandOf({ text }: Statement): string[] {
  const split = (whole: string, keepsEscapes: boolean): string[] =>
    (whole.match(/(?:\\.|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^\s"'\\])+/g) ?? []).map((word) => {
      const bare = word.replaceAll(
        /\\.|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'/g,
        (all, a?: string, b?: string) => a ?? b ?? all,
      );
      return keepsEscapes ? bare : bare.replaceAll(/\\(.)/g, '$1');
    });
  return split(split(text, true)[1] ?? '', false);
}

/** The file that has the text of a command, unless it is a program that is known. */
export function scriptFileOf(statement: Statement): string | undefined {
  const [first = '', ...args] = commandOf(statement);
  const words = /^((ba|da)?sh|sudo|timeout|env)$/.test(posix.basename(first)) ? args : [first];
  return words.find((word) => /^\/[\w./-]+$/.test(word) && !isKnownCommand(word));
}

/** keepalived starts a program without a shell, so `|` and `>` reach it as arguments. */
export function lacksShell(argv: readonly string[]): boolean {
  return argv.slice(1).some((word) => OPERATOR.test(word));
}

/** Undefined for a script that does something else, or more. Hosts and ports are the user's. */
export function readCheck(argv: readonly string[], context: ScriptContext): Check | undefined {
  const asks: Probe[] = [];
  const passesWith = (answers: readonly Answer[]): boolean => {
    const ask = (probe: Probe): Answer => {
      const index = asks.findIndex((one) => JSON.stringify(one) === JSON.stringify(probe));
      if (index < 0 && asks.push(probe) > MOST_QUESTIONS) throw new Unreadable();
      return answers[index] ?? ANSWERS[probe.kind][0];
    };
    const [one, many] = [1, 3].map((processes) => findExitCode(argv, new Shell({ ...context, ask, processes })) === 0);
    ensure(one === many);
    return one === true;
  };
  return orUnknown(() => {
    // One answer can lead to a further question.
    for (;;) {
      const known = asks.length;
      const all = asks.reduce<Answer[][]>(
        (rows, { kind }) => rows.flatMap((row) => ANSWERS[kind].map((one) => [...row, one])),
        [[]],
      );
      const passesOn = all.filter(passesWith).map((row) => row.join(' '));
      if (asks.length === known) return { asks, passesOn };
    }
  });
}

function findExitCode(argv: readonly string[], shell: Shell): number {
  if (!lacksShell(argv)) return shell.call(argv).code;
  const [name, end] = [posix.basename(argv[0] ?? ''), argv.findIndex((word) => OPERATOR.test(word))];
  if (/^(curl|wget|pgrep|killall|pg_isready)$/.test(name)) return 1;
  // These are content if one of their arguments is found.
  ensure(/^(pidof|systemctl)$/.test(name));
  return shell.call(argv.slice(0, end)).code;
}

/** Whether a command for changes of state only logs or sends mail, in each state. */
export function onlyReports(argv: readonly string[], files: ScriptContext['files']): boolean {
  const ask = (): never => {
    throw new Unreadable();
  };
  const world = { files, ask, member: 'member', primaryRole: '', user: 'root', processes: 1 };
  const run = (state: string): unknown => new Shell(world).call([...argv, 'INSTANCE', 'name', state, '1']);
  return orUnknown(() => ['MASTER', 'BACKUP', 'FAULT', 'STOP'].map(run)) !== undefined;
}

function orUnknown<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    // `jq` may get a text that is no JSON, and `grep` a pattern that JavaScript lacks.
    if (error instanceof Unreadable || error instanceof SyntaxError) return undefined;
    throw error;
  }
}
