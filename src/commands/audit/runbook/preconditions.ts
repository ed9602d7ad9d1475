import { HERE } from '../../../run/change/script/shell.js';
import type { Site } from '../../../run/change/script/site.js';
import type { Edit } from '../../../cluster/deployment/edit.js';
import type { Input } from '../input.js';
import { enactmentOf, type Enactment } from '../patch/enactment.js';
import type { Leftover } from '../patch/file-edits.js';
import type { Plan } from '../plan.js';
import { generatorNotes } from './hand-edits.js';
import { byHandOf } from './on-pods.js';

/** What the steps take for granted, beside the preconditions of each fix. */
export function preconditionsOf(input: Input, { operations, control }: Site, left: readonly Leftover[]): string[] {
  const { hosts, launches = [] } = input.imported?.source ?? {};
  const shell = control.host === HERE ? 'on a node' : 'in the directory where this audit ran';
  const guesses = hosts
    ? ''
    : ` They assume root, systemd, a \`python3\` with PyYAML, and files at paths such as \`${control.configPath}\`. Put in your own.`;
  const where = `Paste the commands into a shell ${shell}: they reach each host by \`ssh\`.${guesses}`;
  const variables = (hosts?.nodes[0]?.env ?? launches.flatMap(({ env }) => env)).some(({ name }) =>
    name.startsWith('PATRONI_'),
  )
    ? " patronictl needs the `PATRONI_*` variables of Patroni's process."
    : '';
  const general = [
    `${where}${variables}`,
    'A step runs only when the one before it has succeeded. If one stops, remove the cause and paste it again, or follow ' +
      'the rollback. `allow N` makes step N the next.',
    ...generatorNotes(left),
  ];
  const restarts = operations.some((one) => one.do === 'restart-leader');
  const admitted = [
    restarts &&
      'You have a host for `patronictl restart` that the `restapi.allowlist` of every node admits, if there is one.',
    restarts &&
      control.access.lacksAuthority &&
      "No audited file names the CA of the REST API's certificates. Unless the system trusts it, put " +
        '`env PATRONI_CTL_CACERT=FILE` before `patronictl` for a restart.',
  ].filter((one) => one !== false);
  const knowsUnits = hosts?.nodes.every(({ unit }) => unit) ?? false;
  if (knowsUnits || !operations.some((one) => one.do === 'restart-patroni')) return [...general, ...admitted];
  return [
    ...general,
    ...admitted,
    'Patroni is not PID 1 of a container. If it is, do not pause: restart the replicas one by one, switch over, and ' +
      'restart the old leader. That procedure is not rehearsed.',
  ];
}

const IN_FORCE: Readonly<Record<Enactment['by'], string[]>> = {
  nothing: [],
  'reload-patroni': ['a reload of Patroni'],
  'restart-patroni': ['a restart of Patroni in a paused cluster, never a reload'],
  'restart-postgresql': ['a restart of PostgreSQL'],
  'reload-haproxy': ['a reload of HAProxy'],
  'edit-unit': ['no restart of Patroni'],
  resume: ['`patronictl resume`'],
};

/** What puts these edits in force, in one sentence; undefined for work by hand. */
export function describeEnactment({ input, standard }: Plan, edits: readonly Edit[]): string | undefined {
  const means = edits
    .map((edit) => enactmentOf(input, standard.configuration, edit))
    .flatMap(({ where, by }) => [
      ...(where === 'dynamic' && by !== 'resume' ? ['`patronictl edit-config`'] : []),
      ...IN_FORCE[by],
    ]);
  const byHand = byHandOf(input);
  if (means.length > 0 && byHand) return byHand.remedy;
  return means.length === 0 ? undefined : `It takes ${[...new Set(means)].join(' and ')}.`;
}
