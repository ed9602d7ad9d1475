import { UsageError } from '../../core/errors.js';
import { RefusalWithLookahead, type Lookahead } from '../lookahead.js';
import { ANSWERS_FILE, isAnswerable } from './answers.js';
import { shellQuoted } from '../../core/shell.js';

/** The answers that are no file. */
const ANSWERS: Readonly<Record<string, string>> = {
  '--cluster': '--cluster: NAME',
  '--nodes': '--nodes: N',
  '--running': '--running PROGRAM: VERSION',
  '--via': 'cluster: { writes: "haproxy:PORT -> leader" }',
};

/** The readers advise the options of `audit` and `import`. Adds the step that does the same beside `--config`. */
export function addSteps(error: unknown, given: { answersFile?: string }): unknown {
  if (!(error instanceof UsageError)) return error;
  const ofImport: Record<string, string> = { '--ssh': '--ssh HOSTS', '--kube': '--kube NAMESPACE/CLUSTER' };
  const lines = error.advises.flatMap((flag) => ANSWERS[flag] ?? (isAnswerable(flag) ? `${flag}: FILE` : []));
  const commands = error.advises.flatMap((flag) => ofImport[flag] ?? []);
  const lookaheads = error instanceof RefusalWithLookahead ? error.lookaheads : [];
  const steps = [
    ...(error.code === 'TWO_CLUSTERS' ? describeChoices(lookaheads) : []),
    ...(lines.length > 0
      ? [`Beside --config, write the option as a line of ${given.answersFile ?? ANSWERS_FILE}:`]
      : []),
    ...lines.map((line) => `  ${line}`),
    ...(commands.length > 0 ? ['This writes a stack file, which --config stack.yaml then reads:'] : []),
    ...commands.map((words) => `  patroni-chaos import ${words} -o stack.yaml`),
  ];
  if (steps.length === 0) return error;
  const hint = [error.hint, ...steps].filter(Boolean).join('\n');
  return new RefusalWithLookahead(error.message, { code: error.code, hint, cause: error }, lookaheads);
}

function describeChoices(choices: readonly Lookahead[]): string[] {
  const lines = choices.flatMap(({ paths, cluster }) =>
    paths && cluster === undefined ? `  ${paths.map((path) => `--config ${shellQuoted(path)}`).join(' ')}` : [],
  );
  return lines.length > 0
    ? ['In your command, that is one of these:', ...lines]
    : ['Each path needs a --config of its own.'];
}
