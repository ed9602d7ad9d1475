import { buildDriftCommand } from '../../../cluster/state/drift-script.js';
import { shellQuoted } from '../../../core/shell.js';
import type { Operation, Side } from '../../../scenario/steps/operations.js';
import { words, type Instruction } from './shell.js';
import type { Site } from './site.js';

/** The comparison is too long to paste, so it is a file beside the runbook. */
export const DRIFT_FILE = 'drift.sh';

export const DRIFT_SCRIPT = `# Usage on a node: sh ${DRIFT_FILE} SCOPE [MEMBER]. Lists what Patroni would overwrite or load. It only reads.
${buildDriftCommand('$1', '$2')
  .map((word) => (/^\$[12]$/.test(word) ? `"${word}"` : shellQuoted(word)))
  .join(' ')}
`;

/** Each line of the comparison begins with the path of its file. A file that is as the runbook wrote it does not count. */
export const DRIFT_FUNCTIONS = {
  find_drift: [
    `host=$1; shift; lines=$(send "$host" sh -s -- "$@" < "$saved/../${DRIFT_FILE}"); code=$?`,
    `if [ $code = 0 ]; then test -z "$lines" || printf '%s\\n' "$host:$lines" >&2; exit; fi`,
    'if [ $code -gt 1 ] || [ -z "$lines" ]; then echo "$host: not compared, and no copy kept"; exit; fi',
    `umask 077; now=$(date +%s); printf '%s\\n' "$lines" | while read -r line; do`,
    'file=${line%%: *}; replaced "$host" "$file" && continue',
    `printf '%s\\n' "$host:$line"; on "$host" cat "$file" > "$saved/$host.$now.\${file##*/}" || exit`,
    'done',
  ],
  no_drift: [
    'test -s "$saved/drift" || exit 0; cat "$saved/drift" >&2; accepted drift ||',
    'fail "Copies of the files named are in $saved. To go on all the same, run: accept drift"',
  ],
};

/** After these, Patroni may write PostgreSQL's files anew. A pause changes the dynamic configuration too. */
const REWRITING: readonly Operation['do'][] = [
  'edit-config',
  'pause',
  'resume',
  'reload-patroni',
  'restart-patroni',
  'restart-replicas',
  'restart-leader',
];

/** The step that stops before hand edits are lost. A rollback has it only after a whole change, which leaves no difference of its own. */
export function driftSteps({ operations, labels, machines, identity }: Site, as: Side): Instruction[] {
  if (!operations.some((one) => REWRITING.includes(one.do))) return [];
  const comparisons = [...labels].map(([node, name]) => {
    const machine = machines.find((one) => one.node === node);
    if (!machine) return words('echo', `${name}: not compared, since the audit has not read its host`);
    return words('find_drift', machine.host, identity.scope, ...(identity.members.includes(name) ? [name] : []));
  });
  const text =
    'Check on each node what Patroni would overwrite or load: hand edits of `pg_hba.conf`, `pg_ident.conf` and ' +
    '`postgresql.conf`, recovery settings of `ALTER SYSTEM`, and changes of its own file that it has not loaded. This lists them, copies those files to ' +
    "`saved`, and stops. Move what you need into Patroni's configuration and audit again, or run `accept drift` and " +
    'paste this step again. No step restores such edits.';
  const commands = [`{ ${comparisons.join(' &&\n  ')}; } > "$saved/drift"`, 'no_drift'];
  if (as === 'after') return [{ text, commands }];
  return [{ text: 'Check for hand edits since the change, as step 3 above does.', commands, changes: 'verified' }];
}
