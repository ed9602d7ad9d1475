import type { MemberTags } from '../cluster/components/patroni/tags.js';
import type { FileNode, Files } from '../deployment/files.js';
import { type Found, type Problem, type Subject, fileRule } from './rule.js';

/** A walk through every failover: each node leads once, and under it each other node dies once. */

export interface Member extends FileNode {
  tags: MemberTags;
}

/** The cluster under one leader. The dead node is a lost replica, or the leader before this one. */
export interface Situation {
  leader: Member;
  /** Those that run. */
  replicas: readonly Member[];
  /** Undefined: all nodes run, as they do again when the old leader is back. */
  dead: Member | undefined;
}

/** Something that has to hold in every situation. */
interface Dependency<Break> {
  breaksIn: (situation: Situation, files: Files, subject: Subject) => Break[];
  /** One warning for all that breaks. */
  warn: (breaks: [Break & Situation, ...(Break & Situation)[]], files: Files, subject: Subject) => Found;
}

export function walkRule<Break extends object>(name: string, { breaksIn, warn }: Dependency<Break>): Problem {
  return fileRule(name, (files, subject) => {
    const [first, ...others] = situationsOf(files, subject).flatMap((situation) =>
      breaksIn(situation, files, subject).map((one) => ({ ...situation, ...one })),
    );
    return first && warn([first, ...others], files, subject);
  });
}

function situationsOf({ nodes }: Files, { configuration }: Subject): Situation[] {
  const members = nodes.flatMap((node) =>
    configuration.nodes.filter(({ name }) => name === node.name).map(({ tags }) => ({ ...node, tags })),
  );
  return members
    .filter(({ mayLead }) => mayLead)
    .flatMap((leader) => {
      const others = members.filter((one) => one !== leader);
      return [undefined, ...others].map((dead) => ({ leader, dead, replicas: others.filter((one) => one !== dead) }));
    });
}

/** The cluster before the node died, under the same leader or another. */
export function before({ leader, replicas, dead }: Situation, earlierLeader: Member = leader): Situation {
  const all = [leader, ...replicas, ...(dead ? [dead] : [])];
  return { leader: earlierLeader, replicas: all.filter((one) => one !== earlierLeader), dead: undefined };
}

/** A tag that names the node itself, or no running member, leads to the leader (ha.py, _get_node_to_follow). */
export function upstreamOf(replica: Member, { leader, replicas }: Situation): Member | undefined {
  if (replica.tags.nostream) return undefined;
  return replicas.find((one) => one !== replica && one.name === replica.tags.replicatefrom) ?? leader;
}

/** The nodes through which WAL streams to a replica. It ends with the leader, with a nostream node, or in a circle. */
export function chainOf(replica: Member, situation: Situation): Member[] {
  const chain = [replica];
  let next = upstreamOf(replica, situation);
  while (next && !chain.includes(next)) {
    chain.push(next);
    next = next === situation.leader ? undefined : upstreamOf(next, situation);
  }
  return chain;
}

/** Only a replica that streams from the leader itself can confirm its commits. */
export function standbysOf(situation: Situation): Member[] {
  return situation.replicas.filter((one) => !one.tags.nosync && upstreamOf(one, situation) === situation.leader);
}

/** The cluster under the dead node, if the leader can have taken over from it. */
export function beforeTakeover(situation: Situation, { configuration }: Subject): Situation | undefined {
  if (!situation.dead?.mayLead) return undefined;
  const earlier = before(situation, situation.dead);
  return !configuration.patroni.synchronousMode || standbysOf(earlier).includes(situation.leader) ? earlier : undefined;
}
