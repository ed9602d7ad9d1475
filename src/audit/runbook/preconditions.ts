import { HERE } from '../../run/rehearsal/script/shell.js';
import type { Site } from '../../run/rehearsal/script/site.js';
import { formatList } from '../../core/words.js';
import type { Edit } from '../../cluster/source/edit.js';
import type { Input } from '../../deployment/input/input.js';
import { enactmentOf, type Enactment } from '../../deployment/input/enactment.js';
import type { Leftover } from '../patch/file-edits.js';
import type { Plan } from '../plan/plan.js';
import { isInCompose } from './compose-site.js';
import { generatorNotes } from './hand-edits.js';
import { byHandOf } from './on-pods.js';

const IN_COMPOSE =
  'Paste the commands into a shell in the directory where this audit ran, with the variables with which you start the ' +
  'project. They use `docker compose`: if you pass it `-p`, add that to the function `compose` in step 1. ' +
  'They assume that each node has `patronictl`, and a `python3` with PyYAML.';

/** What the steps take for granted, beside the preconditions of each fix. */
export function preconditionsOf(
  input: Input,
  { operations, control, compose }: Site,
  left: readonly Leftover[],
): string[] {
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
    compose ? IN_COMPOSE : `${where}${variables}`,
    'A step runs only when the one before it has succeeded. If one stops, remove the cause and paste it again, or follow ' +
      'the rollback. `allow N` makes step N the next.',
    ...(compose ? [] : generatorNotes(left)),
  ];
  const restarts = operations.some((one) => one.do === 'restart-leader');
  const admitted = [
    restarts && describePending(input),
    restarts &&
      'You have a host for `patronictl restart` that the `restapi.allowlist` of every node admits, if there is one.',
    restarts &&
      control.access.lacksAuthority &&
      "No audited file names the CA of the REST API's certificates. Unless the system trusts it, put " +
        '`env PATRONI_CTL_CACERT=FILE` before `patronictl` for a restart.',
  ].filter((one) => one !== false);
  const knowsUnits = hosts?.nodes.every(({ unit }) => unit) ?? false;
  if (knowsUnits || compose || !operations.some((one) => one.do === 'restart-patroni'))
    return [...general, ...admitted];
  return [
    ...general,
    ...admitted,
    'Patroni is not PID 1 of a container. If it is, do not pause: restart the replicas one by one, switch over, and ' +
      'restart the old leader. That procedure is not rehearsed.',
  ];
}

/** Names the restarts that a running cluster was waiting for during the audit; false if there are none. */
function describePending({ imported }: Input): string | false {
  const members = imported?.source.cluster?.members.filter((one) => one.pending_restart) ?? [];
  const names = members.flatMap((one) => Object.keys(one.pending_restart_reason ?? {}).map((name) => `\`${name}\``));
  const reason = names.length > 0 ? `, for ${formatList(names)}` : '';
  return (
    members.length > 0 &&
    `A restart is already pending on ${formatList(members.map(({ name }) => name))}${reason}. The steps would put that in force too, and no twin has tried it. Step 2 stops for it, until you run \`accept pending\`.`
  );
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
      ...(by === 'restart-patroni' && isInCompose(input) ? ['new containers, the leader last'] : IN_FORCE[by]),
    ]);
  const byHand = byHandOf(input);
  if (means.length > 0 && byHand) return byHand.remedy;
  return means.length === 0 ? undefined : `It takes ${[...new Set(means)].join(' and ')}.`;
}
