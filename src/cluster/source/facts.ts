import type { Launch, Source } from './source.js';

/** What the user states, since no file tells it. */
export interface Facts {
  /** Whether Patroni's user can open a watchdog device on the nodes. */
  watchdog?: 'present' | 'absent' | undefined;
  nodes?: number | undefined;
  /** What the applications connect to, where neither program leads to the other. */
  entry?: Source['entry'];
  /** The hosts of each site, by their addresses or names. */
  site?: Source['sites'];
}

export const WATCHDOG_OPTION = '--watchdog present|absent';
export const NODES_OPTION = '--nodes N';
export const SITE_OPTION = '--site NAME=HOSTS';
export const ENTRY_OPTION = '--entry haproxy|pgbouncer';
/** Stands in place of an option where neither an answer nor the reading of a cluster settles a doubt. */
export const DRILL_OPTION = 'patroni-chaos drill';

/** Returns the source with these facts, and without the doubts that they answer. */
export function applyFacts(source: Source, { watchdog, nodes, entry, site }: Facts): Source {
  const stateDevice = (launch: Launch): Launch => {
    if (watchdog === undefined || launch.program !== 'patroni') return launch;
    // A source may know why there is none, which decides the fix.
    const lack = launch.watchdogDevice === 'usable' ? 'missing' : (launch.watchdogDevice ?? 'missing');
    return { ...launch, watchdogDevice: watchdog === 'present' ? 'usable' : lack };
  };
  return {
    ...source,
    launches: source.launches.map(stateDevice),
    entry: entry ?? source.entry,
    sites: site ?? source.sites,
    nodeCount: nodes ?? source.nodeCount,
    differences: source.differences.filter(({ option }) => nodes === undefined || option !== NODES_OPTION),
  };
}

/** The names that the renderer gives to values which belong to no variable, and the facts that differ by host. */
const NO_VARIABLE = /^(value|condition|lookup_\w+|random|shuffle|item|loop|ansible_hostname|ansible_default_ipv4)$/;

/** Returns the option that gives an unknown value of Ansible. A name in capitals is one of the environment. */
export function askForVariable(name: string): string | undefined {
  if (NO_VARIABLE.test(name) || !/^[A-Za-z_][\w.]*$/.test(name)) return undefined;
  return /^[A-Z_\d]+$/.test(name) ? '--env-file FILE' : `--extra-vars ${name}=VALUE`;
}
