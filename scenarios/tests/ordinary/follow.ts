import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { editFiles } from '../../../src/audit/patch/file-edits.js';
import type { Edit } from '../../../src/cluster/source/edit.js';
import { readConfig } from '../../../src/deployment/input/read-config.js';
import type { FixAdvice } from '../../../src/scenario/file/files-say.js';

type Step = (text: string, path: string) => string;

const inFiles =
  (file: RegExp, ...changes: [RegExp, string][]): Step =>
  (text, path) =>
    file.test(path) ? changes.reduce((before, [from, to]) => before.replace(from, to), text) : text;

/** What a person does who follows each sentence to the letter. A fix with another sentence fails its test. */
const STEPS: Readonly<Record<string, Step>> = {
  "lower etcd's election timeout to 1 s and its heartbeat to 100 ms, and restart one member at a time": inFiles(
    /etcd/,
    [/(?<=ELECTION_TIMEOUT="?)\d+/, '1000'],
    [/(?<=HEARTBEAT_INTERVAL="?)\d+/, '100'],
  ),
  'give keepalived on all hosts `interval 1`, `rise 2` and `fall 2`, and reload them': inFiles(
    /keepalived\.conf/,
    [/\binterval \d+/g, 'interval 1'],
    [/\b(rise|fall) \d+/g, '$1 2'],
  ),
  'set `server_login_retry = 1` under [pgbouncer], and reload PgBouncer': inFiles(
    /pgbouncer\.ini/,
    [/^server_login_retry.*\n/m, ''],
    [/^\[pgbouncer]\n/m, '$&server_login_retry = 1\n'],
  ),
  "give each PgBouncer an entry with only the `host` and `port` at which its own node's PostgreSQL listens, and reload it":
    inFiles(/pgbouncer\.ini/, [/host=\S+/, 'host=127.0.0.1']),
  "put each member's own address in its `advertise-client-urls` (ETCD_ADVERTISE_CLIENT_URLS), and restart one member at a time":
    inFiles(/compose\.yml/, [/(--name=(\S+)[^]*?advertise-client-urls=http:..)[\w-]+/g, '$1$2']),
  'set `trigger-value` on each node to the `name` of its own Patroni, and restart vip-manager': (text, path) =>
    inFiles(/vip-manager\.yml/, [/(?<=trigger-value: ).*/, path.split('/')[0] ?? ''])(text, path),
};

/**
 * Makes those edits of a result's fixes that its command cannot make with `--set`.
 * @throws Error for a fix that has no edits, or an edit that cannot be made
 */
export async function makeEdits(folder: string, fixes: readonly FixAdvice[]): Promise<void> {
  const edits = fixes.flatMap(({ edits: own, changes, set = [] }): Edit[] => {
    if (!own) throw new Error(`expected a fix with edits, got: ${changes.join(' ')}`);
    return own.filter(({ of }) => of !== 'dynamic' || set.length === 0);
  });
  const input = await readConfig([folder], { chosen: {}, provide: () => Promise.resolve(), log: () => undefined });
  const { files, left } = editFiles(input, edits);
  for (const { path, after } of files.changed()) writeFileSync(path, after);
  // The runbook puts a unit's settings into a drop-in. A person changes the line that the result names.
  for (const edit of [...left.map((one) => one.edit), ...edits.filter(({ of }) => of === 'unit')]) {
    const step =
      edit.of === 'unit'
        ? inFiles(/patroni\.service/, [new RegExp(`(?<=^${edit.key}=).*`, 'm'), String(edit.value)])
        : edit.of === 'hand' && STEPS[edit.value];
    if (!step) throw new Error(`no step makes ${JSON.stringify(edit)}`);
    for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
      const file = join(folder, path);
      if (statSync(file).isFile()) writeFileSync(file, step(readFileSync(file, 'utf8'), path));
    }
  }
}
