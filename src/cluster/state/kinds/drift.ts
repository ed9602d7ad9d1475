import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { readDynamicConfig } from '../../components/patroni/dynamic-config.js';
import { consentName, shareStakes, type SharedStake, type StateKind } from '../kind.js';
import type { Drift, FileChange } from '../reading.js';

const AUTO_CONF = 'postgresql.auto.conf';

/** Edits by hand that Patroni or a rewind overwrites, and edits of Patroni's file that a restart loads. */
export const drift: StateKind = {
  name: 'drift',
  // Patroni also writes postgresql.conf and reloads when a member's synchronous standby or its source of WAL changes.
  widen: ({ dcs }, impact) => {
    if (!dcs || impact.disconnects.length === 0) return impact;
    const isSynchronous = Boolean(readDynamicConfig(dcs.config).synchronous_mode);
    const affected = dcs.members.filter(({ name, tags }) =>
      name === dcs.leader ? isSynchronous : impact.disconnects.some((one) => one === tags['replicatefrom']),
    );
    return { ...impact, reloads: [...new Set([...impact.reloads, ...affected.map(({ name }) => name)])] };
  },
  stakes: (state, { reloads, replaces }) => {
    const stakes = shareStakes(state, ({ name, drift: own }) => [
      ...(own ? [...predictOverwrites(own), ...predictLoads(own)] : []).map((stake) => ({
        ...stake,
        isSpared: !reloads.includes(name),
      })),
      ...(own && replaces.includes(name) ? predictRewind(own) : []),
    ]);
    const copied = state.members.find(
      ({ name, drift: own }) =>
        (reloads.includes(name) && own?.changes.length) || (replaces.includes(name) && own?.unshared.length),
    )?.drift;
    return copied
      ? [
          ...stakes,
          { text: `Copies of the files that can be overwritten, with their secrets, are in ${copied.copies}` },
        ]
      : stakes;
  },
  compare: (before, after) => {
    const copies = new Set<string>();
    const lines = shareStakes(before, ({ name, drift: was }) => {
      const is = after.members.find((one) => one.name === name)?.drift;
      if (!was || !is) return [];
      const made = compareLines(was, is);
      const isSettled = was.changes.some((one) => !is.changes.some((other) => isDeepStrictEqual(one, other)));
      const shared = after.members.every((one) => one.drift)
        ? was.unshared.filter((file) => !is.unshared.includes(file))
        : [];
      if (isSettled || shared.length > 0 || made.some(({ file }) => was.unshared.includes(file)))
        copies.add(was.copies);
      return [
        ...made.map((one) => (members: string) => `${one.file} on ${members} now ${describeOutcome(one)}.`),
        ...shared.map((file) => () => `${file} differed between the members, and is now the same on all.`),
        ...was.edited
          .filter(({ file }) => !is.edited.some((one) => one.file === file))
          .map(
            ({ file }) =>
              (members: string) =>
                `Patroni on ${members} has restarted with the changed ${file}.`,
          ),
      ].map((text) => ({ text }));
    });
    return [
      ...new Set(lines.map(({ text }) => text)),
      ...[...copies].map((path) => `Copies of the earlier files, with their secrets, are in ${path}`),
    ];
  },
};

/** The kind `settings` compares the parameters. */
function compareLines(was: Drift, is: Drift): FileChange[] {
  return Object.entries(was.lines).flatMap(([file, before]) => {
    const after = is.lines[file] ?? before;
    const change: FileChange = { file, name: null, now: null, next: null };
    const changes = [
      ...before.filter((line) => !after.includes(line)).map((now) => ({ ...change, now })),
      ...after.filter((line) => !before.includes(line)).map((next) => ({ ...change, next })),
    ];
    return changes.length > 0 || isDeepStrictEqual([...new Set(before)], [...new Set(after)]) ? changes : [change];
  });
}

function predictOverwrites({ changes, edited }: Drift): SharedStake[] {
  return changes.map((change) => {
    const { file, name, now } = change;
    // A restarted Patroni drops dotted settings by itself (docs/reference/findings.md), and their return costs nothing.
    const isRepair = name?.includes('.') && now === null && edited.length === 0;
    const kind = file === AUTO_CONF ? 'alter-system' : 'setting';
    return {
      ...(!isRepair && { consent: name === null ? consentName('file', file) : consentName(kind, name) }),
      text: (members) => `Patroni can overwrite ${file} on ${members}, which then ${describeOutcome(change)}.`,
      mayPass: true,
    };
  });
}

function describeOutcome({ name, now, next }: FileChange): string {
  const quote = (value: string): string => (name === null ? `the line "${value}"` : `${name} = '${value}'`);
  if (next === null) return now === null ? 'has its lines in another order' : `lacks ${quote(now)}`;
  return now === null ? `also has ${quote(next)}` : `has ${quote(next)} instead of '${now}'`;
}

function predictLoads({ edited, tags }: Drift): SharedStake[] {
  const ofTags = tags.length > 0 ? `, which changes the tags ${tags.join(', ')}` : '';
  return edited.map(({ file, mayBeLoaded }) => {
    const start = (members: string): string => `${file} on ${members} has changed since Patroni started`;
    if (mayBeLoaded && tags.length === 0)
      return {
        text: (members) =>
          `${start(members)}. Only its parameters, pg_hba, pg_ident and tags could be compared with those in force.`,
      };
    return {
      consent: consentName('file', posix.basename(file)),
      text: (members) => `${start(members)}, with no sign of a reload. A restart of Patroni loads all of it${ofTags}.`,
    };
  });
}

/** The kind `settings` names the entries of postgresql.auto.conf one by one. */
function predictRewind({ unshared }: Drift): SharedStake[] {
  return unshared
    .filter((file) => file !== AUTO_CONF)
    .map((file) => ({
      consent: consentName('file', file),
      text: () =>
        `${file} is not the same on all members. A rewind or a reinit replaces a member's version with the new leader's.`,
    }));
}
