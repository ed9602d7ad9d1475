import { mostSwitchovers, possibleWay, type Candidates } from '../../cluster/components/patroni/handover.js';

/** Where switchovers can take the lead of a user's cluster without risk. */
export interface Round {
  /** The members that get a turn. The first leader is the last, unless it cannot get the lead back. */
  turns: string[];
  leftOut: { member: string; reason: string }[];
  whyNoReturn: string | undefined;
  /** The most switchovers that one turn takes. */
  mostSwitchovers: number;
}

/** Plans by tags and settings alone, since earlier drills change who leads and who is the synchronous standby. */
export function planRound(firstLeader: string, cluster: Candidates): Round {
  const others = cluster.members.map(({ name }) => name).filter((name) => name !== firstLeader);
  const reasonOf = (from: string, to: string): string | undefined => {
    const found = possibleWay(from, to, cluster);
    return 'reason' in found ? found.reason : undefined;
  };
  const leftOut = others.flatMap((member) => {
    const reason = reasonOf(firstLeader, member);
    return reason === undefined ? [] : { member, reason };
  });
  const reached = others.filter((name) => !leftOut.some(({ member }) => member === name));
  // A failover may give the lead to a member that no switchover reaches.
  const whyNoReturn = (reached.length > 0 ? reached : others).map((from) => reasonOf(from, firstLeader)).find(Boolean);
  const { members, synchronousMode, synchronousNodeCount } = cluster;
  const hasChoice = synchronousMode === true && others.length > synchronousNodeCount;
  const hasDetours = hasChoice || members.some(({ tags }) => tags?.['replicatefrom'] !== undefined);
  return {
    turns: reached.length > 0 && whyNoReturn === undefined ? [...reached, firstLeader] : reached,
    leftOut,
    whyNoReturn,
    mostSwitchovers: hasDetours ? mostSwitchovers(cluster) : 1,
  };
}
