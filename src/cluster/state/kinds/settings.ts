import {
  compareMembers,
  consentName,
  differingKeys,
  primaryOf,
  shareStakes,
  type Impact,
  type SharedStake,
  type Stake,
  type StateKind,
} from '../kind.js';
import type { Configuration, StateReading } from '../reading.js';

/** A standby shuts down when it replays that its primary has a higher value of one of these (hot-standby.html). */
const OF_STANDBYS_TOO = /^max_(connections|prepared_transactions|locks_per_transaction|wal_senders|worker_processes)$/;

/** What PostgreSQL's files say and its server does not run yet, and what a rewind copies over them. */
export const settings: StateKind = {
  name: 'settings',
  widen: (state, impact) => {
    const { name = '', configuration } = primaryOf(state) ?? {};
    const stopsStandbys = configuration?.pending.some(
      (one) =>
        OF_STANDBYS_TOO.test(one.name) && !(Number(one.value ?? Infinity) <= Number(configuration.inForce[one.name])),
    );
    if (!stopsStandbys || !impact.restarts.includes(name)) return impact;
    const all = state.members.map((member) => member.name);
    return { ...impact, restarts: all, reloads: all, disconnects: all };
  },
  stakes: (state, impact) => [
    ...shareStakes(state, ({ name, configuration }) => (configuration ? ofFiles(configuration, name, impact) : [])),
    ...flaggedOnly(state, impact),
    ...ofAlterSystem(state, impact),
  ],
  compare: (before, after) => {
    return compareMembers([before, after], 'configuration', (was, is, member) => {
      const changes = (part: 'inForce' | 'alterSystem', what: string): string[] =>
        differingKeys(was[part], is[part]).map(
          (name) => `${what} ${name} on ${member} was ${shown(was[part][name])}, and is ${shown(is[part][name])}.`,
        );
      const loaded = was.unloadedFiles.filter((file) => !is.unloadedFiles.includes(file));
      const waiting = is.pending.filter(({ name }) => !was.pending.some((one) => one.name === name));
      return [
        ...changes('inForce', 'The setting'),
        ...changes('alterSystem', 'The ALTER SYSTEM of'),
        ...loaded.map(
          (file) => `The changes to ${file} on ${member} are in force, unless Patroni has overwritten them.`,
        ),
        ...waiting.map(({ name }) => `A change of ${name} is now pending on ${member}.`),
      ];
    });
  },
};

const shown = (value: string | null | undefined): string => (value == null ? 'not set' : value || "''");

function ofFiles(
  { pending, unloadedFiles, errors, inForce }: Configuration,
  member: string,
  impact: Impact,
): SharedStake[] {
  const [restarts, reloads] = [impact.restarts.includes(member), impact.reloads.includes(member)];
  return [
    ...pending.map(({ name, value, needsRestart }) => ({
      consent: consentName('setting', name),
      isSpared: !(needsRestart ? restarts : reloads),
      text: (members: string) =>
        `A change of ${name}${name in inForce ? ` from ${shown(inForce[name])}` : ''} to ${value === null ? 'its default' : shown(value)} ` +
        `is pending on ${members}. A ${needsRestart ? 'restart' : 'reload or restart'} puts it in force.`,
    })),
    ...unloadedFiles.map((file) => ({
      isSpared: !reloads,
      consent: consentName('file', file),
      text: (members: string) =>
        `The file ${file} on ${members} has changed since the last reload. A restart loads it, or Patroni overwrites it.`,
    })),
    ...(restarts ? errors : []).map((error) => ({
      consent: consentName('errors', member),
      text: () => `PostgreSQL on ${member} may not start again, because of ${error}.`,
    })),
  ];
}

/** Patroni holds some values back from the files, such as a lower max_connections on a replica. */
function flaggedOnly({ dcs, members }: StateReading, { restarts }: Impact): Stake[] {
  const isExplained = (name: string): boolean =>
    members.some((one) => one.name === name && one.configuration?.pending.some(({ needsRestart }) => needsRestart));
  return (dcs?.members ?? [])
    .filter(({ name, hasPendingRestart }) => hasPendingRestart && restarts.includes(name) && !isExplained(name))
    .map(({ name }) => ({
      consent: consentName('pending-restart', name),
      text: `Patroni has a restart pending on ${name}. A restart puts the changed settings in force.`,
      mayPass: true,
    }));
}

/** pg_rewind and a new copy take postgresql.auto.conf from the leader. */
function ofAlterSystem({ members }: StateReading, { replaces }: Impact): Stake[] {
  const read = members.flatMap(({ name, configuration }) =>
    configuration ? { name, own: configuration.alterSystem } : [],
  );
  const replaced = read.filter(({ name }) => replaces.includes(name));
  const names = new Set(replaced.flatMap(({ own }) => read.flatMap((other) => differingKeys(own, other.own))));
  return [...names].map((setting) => {
    const holders = read.filter(({ own }) => setting in own).map(({ name }) => name);
    return {
      consent: consentName('alter-system', setting),
      text: `The ALTER SYSTEM of ${setting} on ${holders.join(', ')} is not the same on all members. A rewind or a reinit replaces a member's version with the new leader's.`,
    };
  });
}
