import { CLOSED_PORT } from '../../cluster/topology/layout.js';
import { isSameHost } from '../../cluster/topology/programs/way.js';
import type { Files } from '../../deployment/files.js';
import type { Launch } from '../../cluster/source/source.js';
import { haproxyListeners } from '../../deployment/programs/haproxy/follow.js';
import {
  describeHost,
  isDead,
  isFlaw,
  leads,
  nodeOn,
  TITLES,
  VIRTUAL_IP,
  type Call,
  type DeadEnd,
  type Flaw,
  type Listener,
  type FailureCase,
  type VipElection,
  type Stop,
} from '../../deployment/hop.js';
import { listPgbouncerListeners, OWN_POSTGRES } from '../../deployment/programs/pgbouncer/follow.js';
import { postgresListener } from './postgres.js';
import { createElection } from '../../deployment/programs/vip/follow.js';

/** A flaw in the moment in which a write has met it. Without a moment, no write does. */
export interface Break {
  flaw: Flaw;
  moment?: FailureCase;
}

/** Follows a write from the application's address to its commit: under each leader, and then with each thing dead. */
export function followWrites(files: Files): Break[] {
  const walk = new Walk(files);
  const breaks = files.nodes
    .filter(({ mayLead }) => mayLead)
    .flatMap((leader) => {
      const whole = walk.breaksIn({ leader });
      const broken = whole.flatMap(({ flaw }) => (flaw.mayWork || flaw.assumption || flaw.restsOn ? [] : flaw.rule));
      const behind = broken.length > 0 ? walk.probeUnreached({ leader }) : [];
      // A hop that fails anyway says nothing about a failure.
      const failing = walk.failuresUnder(leader).flatMap((moment) => walk.breaksIn(moment));
      return [...whole, ...behind, ...failing.filter(({ flaw }) => !broken.includes(flaw.rule))];
    });
  return [...breaks, ...[...walk.findRefusals(), ...(walk.election?.remarks ?? [])].map((flaw) => ({ flaw }))];
}

class Walk {
  readonly election: VipElection | undefined;
  private readonly way: Files['way'];
  private readonly listeners: Listener[];
  /** The programs that the latest write has reached. */
  private readonly reached = new Set<Listener['program']>();

  constructor(private readonly files: Files) {
    this.way = files.way;
    const { proxies } = this.way;
    this.listeners = [
      ...haproxyListeners(files, proxies),
      ...files.nodes.map((node) => postgresListener(files, node)),
      ...listPgbouncerListeners(files),
    ];
    this.election = createElection(files, this.listeners);
  }

  failuresUnder(leader: FailureCase['leader']): FailureCase[] {
    const { deployment, layout } = this.files;
    const members = deployment.hosts.flatMap(({ programs }) => programs).filter(({ program }) => program === 'dcs');
    const hosts = new Set([...this.listeners, ...this.way.movers, ...members].map(({ host }) => host));
    const proxies = this.listeners.filter(({ program }) => program !== 'postgres');
    return [
      ...proxies.map(({ host, program }) => ({ leader, dead: { host, program } })),
      ...[...hosts]
        .filter((host) => !isSameHost(host, leader.name, layout))
        .map((host) => ({ leader, dead: { host } })),
      { leader, isDcsLost: true },
    ];
  }

  breaksIn(moment: FailureCase): Break[] {
    this.reached.clear();
    const flaws = this.enter(moment).flatMap((stop) => (isFlaw(stop) ? stop : (this.blameEntry(stop) ?? [])));
    return flaws.map((flaw) => ({ flaw, moment }));
  }

  /** Calls the programs behind a broken hop. The mended path may go past them, so their flaws rule nothing out. */
  probeUnreached(moment: FailureCase): Break[] {
    const { files, way, reached } = this;
    return this.listeners
      .filter(({ program, host }) => !reached.has(program) && (!nodeOn(files, host) || leads(files, moment, host)))
      .flatMap(({ program, host }) => this.arrive(host, { to: host, at: program, trail: [way.first] }, moment))
      .filter(isFlaw)
      .map((flaw) => ({ flaw: { ...flaw, mayWork: true }, moment }));
  }

  /** Returns the lines with which a program does not start, whether or not a write reaches it. */
  findRefusals(): Flaw[] {
    const [leader] = this.files.nodes;
    return this.listeners.flatMap(({ program, host, take }) => {
      const stops = leader ? take({ to: host, at: program, trail: [] }, { leader }, () => []) : [];
      const effect = {
        title: `${TITLES[program]} does not start`,
        harm: 'its clients cannot connect',
        severity: 'outage',
      } as const;
      return stops.filter(isFlaw).flatMap((flaw) => (flaw.isRefusal ? { ...flaw, effect } : []));
    });
  }

  /** Without a virtual IP, the applications have a list of their program's hosts, and take any that answers. */
  private enter(moment: FailureCase): Stop[] {
    const { first, atAddress } = this.way;
    const call = (to: string): Stop[] => this.connect({ to, at: first, trail: [] }, moment);
    const { layout } = this.files;
    const isBeside = (one: Listener): boolean =>
      one.program === first && this.way.movers.some(({ host }) => isSameHost(host, one.host, layout));
    // A proxy that runs on no host of the virtual IP is another way than that.
    const at = this.listeners.some(isBeside) ? first : 'postgres';
    if (this.election && first === atAddress) return this.connect({ to: VIRTUAL_IP, at, trail: [] }, moment);
    if (first === 'postgres') return call(moment.leader.name);
    const all = this.listeners.filter(({ program }) => program === first);
    const running = all.filter(({ host }) => !isDead(this.files, moment, host, first));
    return (running.length > 0 ? running : all).flatMap(({ host }) => call(host));
  }

  private connect(call: Call, moment: FailureCase): Stop[] {
    const { to, from = to } = call;
    if (to !== VIRTUAL_IP) return this.arrive(/^(loopback|socket)$/.test(to) ? from : to, call, moment);
    if (!this.election) return [];
    const seen = new Map<string, Stop[]>();
    const stopsAt = (host: string): Stop[] => {
      if (!seen.has(host)) seen.set(host, this.arrive(host, call, moment));
      return seen.get(host) ?? [];
    };
    const { holders, flaws } = this.election.elect(moment, (host) => !stopsAt(host).some(isOfHost));
    // Where no host gets the address, the walk goes on at the one that should.
    const hosts = this.way.movers.map(({ host }) => host);
    const due =
      hosts.find((host) => leads(this.files, moment, host)) ?? hosts.find((host) => !nodeOn(this.files, host));
    const isUnheld = holders.length === 0 && due !== undefined && flaws.some(({ mayWork }) => !mayWork);
    const stops = (isUnheld ? [due] : holders).flatMap(stopsAt);
    if (flaws.some(({ mayWork }) => !mayWork)) return [...flaws, ...stops.filter((stop) => !isOfHost(stop))];
    const isOrphaned = this.way.movers.every(({ host }) => isDead(this.files, moment, host));
    return isOrphaned ? this.way.movers.flatMap(({ host }) => stopsAt(host)) : [...flaws, ...stops];
  }

  private arrive(host: string, call: Call, moment: FailureCase): Stop[] {
    const { files, listeners } = this;
    const { at, trail } = call;
    const fitting = listeners.filter(({ program, ports }) =>
      typeof at === 'number' ? ports.includes(at) : program === at,
    );
    const own = fitting.filter((one) => one.host === host);
    const there = own.length > 0 ? own : fitting.filter((one) => isSameHost(one.host, host, files.layout));
    // HAProxy may have PostgreSQL's port, at another address of the host.
    const listener = there.find(({ program }) => !trail.includes(program)) ?? there[0];
    const program = listener?.program ?? fitting[0]?.program;
    if (isDead(files, moment, host, program)) return [{ end: 'dead', host, program }];
    // A program whose file was not given may be there.
    const isClosed = at === CLOSED_PORT || (files.isFromHosts && /^patroni/.test(host) && program !== undefined);
    if (!listener) return isClosed ? [{ end: 'closed', host, program }] : [];
    if (trail.filter((one) => one === listener.program).length > 1) return [circleAt(listener)];
    this.reached.add(listener.program);
    return listener.take(call, moment, (next) =>
      this.connect({ ...next, from: listener.host, trail: [...trail, listener.program] }, moment),
    );
  }

  /** What no hop has taken the blame for. A replica is left open: a file that would tell is not given. */
  private blameEntry({ end, host, program }: DeadEnd): Flaw | undefined {
    if (program === undefined || program === 'postgres' || end === 'replica' || end === 'for-reads') return undefined;
    const title = TITLES[program];
    const all = this.listeners.filter((one) => one.program === program);
    const setting = all[0]?.setting;
    // The twin's own HAProxy stands for a balancer that no file describes.
    if (!setting) return undefined;
    if (end === 'closed') {
      const fact = `${describeHost(this.files, host)} takes the virtual IP, and runs no ${title}`;
      return { rule: 'virtual-ip', fact, setting, remedy: `run ${title} on each host that can take the virtual IP` };
    }
    const effect = { title: `${title} is a single point of failure`, harm: `writes are down while it is dead` };
    const found = { rule: 'single-proxy', setting, effect, mayWork: true } as const;
    const { haproxy, pgbouncer } = this.files.deployment;
    const { staysDown } =
      { haproxy, pgbouncer }[program].instances.find((one) => one.host.value === host)?.launch ?? {};
    if (all.length > 1 && staysDown) return { ...found, ...describeMissingRestart(title, staysDown) };
    if (all.length > 1)
      return {
        ...found,
        fact: `nothing routes the writes around a dead ${title}`,
        remedy: `have the service manager restart ${title} at once`,
        assumption: `${title}: its service manager restarts it at once, since nothing routes the writes around a dead one`,
      };
    return {
      ...found,
      fact: `there is only one ${title}${this.files.isFromHosts ? ` on these hosts, on ${describeHost(this.files, host)}` : ' in the files'}`,
      remedy: `run a second ${title} on another host, behind a virtual IP or in the applications' list of hosts`,
      assumption: this.files.isFromHosts
        ? undefined
        : `${title}: a single point of failure, unless a second one runs that the files do not show`,
    };
  }
}

function describeMissingRestart(
  title: string,
  { manager, path, line }: NonNullable<Launch['staysDown']>,
): Pick<Flaw, 'fact' | 'setting' | 'remedy' | 'effect'> {
  const isUnit = manager === 'systemd';
  return {
    fact: `nothing routes the writes around a dead ${title}, and its ${isUnit ? 'unit' : 'service'} does not restart it`,
    setting: { of: 'line', path, line },
    remedy: isUnit
      ? `set \`Restart=on-failure\` under [Service] in the unit of ${title}, and run \`systemctl daemon-reload\``
      : `give each service of ${title} \`restart: unless-stopped\`, and create it anew`,
    effect: {
      title: `A crashed ${title} stays down`,
      harm: `once the ${title} that takes the writes dies, they stay down until a person starts it`,
    },
  };
}

/** Whether another holder of the address could do better. */
function isOfHost(stop: Stop): boolean {
  return !isFlaw(stop) && stop.end !== 'for-reads' && stop.program !== undefined;
}

function circleAt({ program, setting }: Listener): Flaw {
  return {
    rule: 'pooler-address',
    fact: `connections go in a loop through ${TITLES[program]}`,
    setting,
    remedy: OWN_POSTGRES,
  };
}
