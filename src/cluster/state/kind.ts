import type { MemberReading, PartName, ServerParts, StateReading } from './reading.js';

/** The most that a scenario can do to the members. A fault that is meant to be survived may not be, so it counts too. */
export interface Impact {
  /** The leader can step down, which restarts it as a standby, and another member can take over. */
  movesLead: boolean;
  /** Set where no fault moves the lead, but only handovers to these members. */
  handsOverTo?: readonly string[];
  /** That can happen while the replicas lack WAL of the leader: it is lost, and any member may be rewound. */
  rewinds: boolean;
  crashesLeader: boolean;
  hitsDcs: boolean;
  /** The members whose PostgreSQL or Patroni can restart. */
  restarts: readonly string[];
  /** The members that can read their files again, which includes those that restart. */
  reloads: readonly string[];
  /** The members that can lose their connections, which includes those that restart. */
  disconnects: readonly string[];
  /** The members whose data directory can be replaced, by a rewind or a new copy. */
  replaces: readonly string[];
}

/** Something of a cluster's state that a scenario can touch. */
export interface Stake {
  /** The name that consents to it. Absent where nothing is lost for good, and no client is cut off. */
  consent?: string | undefined;
  /** What it is, and what would happen to it: sentences that are the same for every scenario. */
  text: string;
  /** Committed rows can be lost, whatever the replication mode. */
  losesRows?: true;
  /** Clients are cut off for a time, and no data is lost. */
  cutsOff?: true;
  /** It may end by itself within some HA cycles, so a run waits before it refuses. */
  mayPass?: boolean;
}

/** A stake whose `text` takes the names of the members that have it. */
export type SharedStake = Omit<Stake, 'text'> & { text: (members: string) => string; isSpared?: boolean };

/** Finds the stakes of each member. A text names all members that have the stake, also those that are spared. */
export function shareStakes({ members }: StateReading, find: (member: MemberReading) => SharedStake[]): Stake[] {
  const all = members.flatMap((member) =>
    find(member).map((stake) => ({ stake, key: stake.text(''), name: member.name })),
  );
  return all.flatMap(({ stake: { isSpared, ...stake }, key }) => {
    if (isSpared) return [];
    const names = new Set(all.filter((one) => one.key === key).map(({ name }) => name));
    return { ...stake, text: stake.text([...names].join(', ')) };
  });
}

/** One kind of state: a file in kinds/, listed in registry.ts. */
export interface StateKind {
  name: string;
  /** @throws ChaosError where no scenario can run on such a cluster. */
  refuse?(state: StateReading, cluster: string): void;
  /** The impact with what this state adds to it. All kinds take their stakes from the result. */
  widen?(state: StateReading, impact: Impact): Impact;
  stakes?(state: StateReading, impact: Impact): Stake[];
  /** A sentence for each difference. What either reading lacks is left to the kind `unread`. */
  compare?(before: StateReading, after: StateReading): string[];
}

/** "slot:orders". Characters that would part a list of names, or that a shell acts on, are written as in a URL. */
export function consentName(kind: string, name: string): string {
  const escape = (char: string): string => Buffer.from(char).toString('hex').replaceAll(/../g, '%$&');
  return `${kind}:${name.replaceAll(/[^\w./-]/gu, escape)}`;
}

/** The member whose PostgreSQL is the primary. Of two, it is the one with the leader key. */
export function primaryOf({ members, dcs }: StateReading): MemberReading | undefined {
  const primaries = members.filter(({ server }) => server?.inRecovery === false);
  return primaries.find(({ name }) => name === dcs?.leader) ?? primaries[0];
}

/** Compares a part on each member where both readings have it. */
export function compareMembers<Name extends PartName>(
  [before, after]: readonly [StateReading, StateReading],
  part: Name,
  compare: (was: ServerParts[Name], is: ServerParts[Name], member: string) => string[],
): string[] {
  return before.members.flatMap((member) => {
    const [was, is] = [member[part], after.members.find(({ name }) => name === member.name)?.[part]];
    if (was === undefined || is === undefined) return [];
    return compare(was as ServerParts[Name], is as ServerParts[Name], member.name);
  });
}

/** The names of the values that two mappings do not share. */
export function differingKeys(a: Readonly<Record<string, unknown>>, b: Readonly<Record<string, unknown>>): string[] {
  return [...new Set([...Object.keys(a), ...Object.keys(b)])]
    .filter((key) => JSON.stringify(a[key]) !== JSON.stringify(b[key]))
    .sort();
}
