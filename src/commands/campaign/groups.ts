import { programTitle } from '../../cluster/components/process-models.js';
import { formatList } from '../../core/words.js';
import type { HitHost } from '../../verdict/measure/events/hit-hosts.js';
import { ROLE_NAMES } from '../../verdict/report/hit-hosts.js';
import type { Round } from './campaign.js';

/** The rounds whose faults hit the same programs and roles. */
export interface Group {
  /** What tells it from the other groups: "with the DCS's leader". Empty if it is the only one. */
  name: string;
  rounds: Round[];
}

/** Says what a round's faults hit, without the names of nodes: its hosts, and then each role on them. */
export function listLosses({ hitHosts = [] }: Pick<Round, 'hitHosts'>): string[] {
  const formatPrograms = ({ nodes }: HitHost): string => formatList(nodes.map(({ program }) => programTitle(program)));
  const kinds = Map.groupBy(hitHosts, (host) => `${formatPrograms(host)} ${host.spared.length === 0}`);
  const hosts = [...kinds.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const [programs, count] = [formatPrograms(first), others.length > 0 ? `${others.length + 1} hosts` : 'a host'];
    return first.spared.length === 0 ? `${count} with ${programs}` : `only ${programs} on ${count}`;
  });
  return [...hosts, ...new Set(hitHosts.flatMap(({ roles }) => roles).map((role) => ROLE_NAMES[role]))];
}

/** Returns what all rounds that count have lost, and their groups in the order of their first rounds. */
export function groupRounds(all: readonly Round[]): { common: string[]; groups: Group[] } {
  const rounds = all.filter(({ leftOut }) => leftOut === null).toSorted((a, b) => a.round - b.round);
  const losses = new Map(rounds.filter(({ hitHosts }) => hitHosts).map((round) => [round, listLosses(round)]));
  const lists = [...losses.values()];
  const { common = [], varying = [] } = Object.groupBy(new Set(lists.flat()), (loss) =>
    lists.every((list) => list.includes(loss)) ? 'common' : 'varying',
  );
  const nameGroup = (round: Round): string => {
    const own = varying.filter((loss) => losses.get(round)?.includes(loss));
    if (own.length > 0) return `with ${formatList(own)}`;
    return varying.length > 0 ? `without ${varying.join(' or ')}` : '';
  };
  return { common, groups: [...Map.groupBy(losses.keys(), nameGroup)].map(([name, own]) => ({ name, rounds: own })) };
}
