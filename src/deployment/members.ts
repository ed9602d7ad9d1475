/** A member of the user's cluster, as one of the sources knows it. */
export interface KnownMember {
  name: string;
  host: string;
  /** Of PostgreSQL. It tells members on one host apart. */
  port?: number | undefined;
}

const NONE: ReadonlySet<string> = new Set();

/** The members of the user's cluster. The n-th one is patroni<n> in the stack. */
export class Members {
  private readonly members: KnownMember[] = [];

  get count(): number {
    return this.members.length;
  }

  /** The node that stands for a member, other than those `taken`; null where no source has named it. */
  find({ name, host, port }: KnownMember, taken = NONE): string | null {
    const rules: ((one: KnownMember) => boolean)[] = [
      (one) => one.name === name,
      (one) => one.host === host && one.port === port,
      (one) => one.host === host || one.name === host || one.host === name,
    ];
    for (const isSame of rules) {
      const index = this.members.findIndex((one, at) => isSame(one) && !taken.has(nodeAt(at)));
      if (index >= 0) return nodeAt(index);
    }
    return null;
  }

  add(member: KnownMember): void {
    this.members.push(member);
  }

  /**
   * Proposes a node for each server of a proxy's sections, by `keyOf`. Only the graph can prove that. Those of one section
   * are different members, and a further one becomes a member unless these are complete. `sure` has those whose
   * address decides it.
   */
  propose(
    sections: readonly (readonly KnownMember[])[],
    isComplete = false,
    sure: readonly [string, string][] = [],
  ): Map<string, string> {
    const found = new Map(sure);
    const byHost = new Map<string, string>();
    for (const servers of sections) {
      const taken = new Set(servers.flatMap((server) => found.get(keyOf(server)) ?? []));
      const set = (server: KnownMember, node: string) => {
        found.set(keyOf(server), node);
        byHost.set(server.host, node);
        taken.add(node);
      };
      // A server that only shares a member's host must not take it from one with its name or port.
      const isExact = ({ name, host, port }: KnownMember) =>
        this.members.some((one) => one.name === name || (one.host === host && one.port === port));
      for (const server of servers.toSorted((a, b) => Number(isExact(b)) - Number(isExact(a)))) {
        const node = found.get(keyOf(server)) ?? this.find(server, taken);
        if (node !== null) set(server, node);
      }
      for (const server of servers.filter((one) => !found.has(keyOf(one)))) {
        const same = byHost.get(server.host);
        if (same !== undefined && !taken.has(same)) {
          set(server, same);
          continue;
        }
        const free = this.members.findIndex((_member, index) => ![...found.values()].includes(nodeAt(index)));
        if (free < 0 && isComplete) continue;
        set(server, nodeAt(free < 0 ? this.members.push(server) - 1 : free));
      }
    }
    return found;
  }

  /** Each member, with the node that stands for it. */
  list(): (KnownMember & { node: string })[] {
    return this.members.map((member, index) => ({ ...member, node: nodeAt(index) }));
  }
}

function nodeAt(index: number): string {
  return `patroni${index + 1}`;
}

export function keyOf({ name, host, port }: KnownMember): string {
  return `${name} ${host} ${port ?? ''}`;
}
