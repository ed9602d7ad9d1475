import { dirname } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { scenarioSchema } from './schema.js';

const KEYS = {
  'a scenario': Object.keys(scenarioSchema.shape),
  'a stack file': Object.keys(scenarioSchema.shape.stack.unwrap().in.shape),
};

/** Files of a cluster, by a line that neither a scenario nor a stack file has. */
const CLUSTER_FILES: readonly [sign: RegExp, kind: string][] = [
  [/^(scope|restapi|bootstrap):/m, 'a patroni.yml'],
  [/^loop_wait:/m, "Patroni's dynamic configuration"],
  [/^(listen|frontend|backend) +\w/m, 'a haproxy.cfg'],
  [/^\[pgbouncer\]/m, 'a pgbouncer.ini'],
  [/^vrrp_instance /m, 'a keepalived.conf'],
  [/^(listen-client-urls:|initial-cluster:|ETCD_\w+=)/m, "etcd's configuration"],
  [/^services:/m, 'a Compose file'],
  [/^apiVersion:/m, 'a Kubernetes manifest'],
];

/** Whether most of the keys of a text are those of this kind of file. */
export function hasKeysOf(kind: keyof typeof KEYS, text: string): boolean {
  const keys: string[] = text.match(/^[\w-]+(?=:)/gm) ?? [];
  return 2 * keys.filter((key) => KEYS[kind].includes(key)).length > keys.length;
}

/**
 * Recognises a file of another kind, whose schema errors would help nobody. One with mostly the expected keys is left
 * to the schema.
 * @throws UsageError with `code`, and with the command that takes the file.
 */
export function refuseOtherFile(text: string, file: string, expected: keyof typeof KEYS, code: string): void {
  const fits = (kind: keyof typeof KEYS): boolean => hasKeysOf(kind, text);
  const refuse = (kind: string, ...hint: string[]): never => {
    throw new UsageError(`${file}:1:1: expected ${expected}, got ${kind}`, { code, hint: hint.join('\n') });
  };
  if (fits(expected)) return;
  const [, kind] = CLUSTER_FILES.find(([sign]) => sign.test(text)) ?? [];
  const [path, folder] = [shellQuoted(file), shellQuoted(dirname(file))];
  if (kind !== undefined)
    refuse(
      kind,
      'To run a scenario on a copy of your cluster:',
      `  patroni-chaos run leader-kill --config ${path}`,
      "To check your cluster's files:",
      `  patroni-chaos audit ${folder} --static`,
      'To make a stack file from them:',
      `  patroni-chaos import ${folder} -o stack.yaml`,
    );
  if (fits('a stack file') && !/^expect:/m.test(text))
    refuse('a stack file', `To run a scenario on it: patroni-chaos run leader-kill --config ${path}`);
  if (fits('a scenario')) refuse('a scenario', `To run it: patroni-chaos run ${path}`);
}
