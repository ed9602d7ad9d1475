import { formatList } from '../../../core/words.js';
import type { FileNode, Files } from '../../files.js';
import { type Fix, bothFixes } from '../../fix.js';
import {
  describeAddress,
  describeHost,
  isDead,
  leads,
  needsLeader,
  nodeOn,
  TITLES,
  toFix,
  VIRTUAL_IP,
  type Flaw,
  type Listener,
  type FailureCase,
  type VipElection,
} from '../../hop.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import { hostOfStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { isSameHost } from '../../../cluster/topology/programs/way.js';
import { toSetting } from '../vip/context.js';
import { findRestUrl, groupHosts } from '../vip/endpoints.js';
import { passes } from '../../../cluster/components/keepalived/check.js';
import type { Track } from '../../../cluster/components/keepalived/config-file.js';
import { answerTo } from './probes.js';
import { deafness, lastingMasters, listRouters, priorityOf, tracksOf, type Candidate, type Router } from './vrrp.js';
import { ANSWERS, type Answer, type Probe } from '../../../cluster/components/keepalived/check.js';

const TWO_HOLDERS = {
  title: 'Two hosts take the virtual IP at once',
  harm: 'two hosts take the address, and clients go to whichever has answered ARP last',
};

/** keepalived on each of its hosts. A script that we cannot read is taken to pass exactly on the hosts that work. */
export function modelKeepalived(files: Files, listeners: readonly Listener[]): VipElection {
  const { keepalived } = files.deployment.virtualIp;
  const routers = listRouters(keepalived);
  // A value that Ansible or Compose could not tell may decide the election.
  if (keepalived.some(({ launch, config }) => launch.files[0]?.renderedBy && config.unknown.length > 0))
    return {
      remarks: [],
      elect: (_moment, works) => ({ holders: routers.map(({ host }) => host).filter(works), flaws: [] }),
    };
  const deaf = routers.flatMap((one) =>
    routers.flatMap((other) => {
      const flaw = one === other ? undefined : blameDeafness(files, one, other);
      return flaw ? [{ one, other, flaw }] : [];
    }),
  );
  const hears = (one: Router, other: Router): boolean => !deaf.some((pair) => pair.one === one && pair.other === other);
  const elect: VipElection['elect'] = (moment, works) => {
    const alive = routers.filter(({ host }) => !isDead(files, moment, host));
    const good = alive.filter(({ host }) => works(host));
    const round = new Round(files, listeners, moment, good);
    const candidates = alive.flatMap((router) => round.candidate(router) ?? []);
    const outcomes = lastingMasters(candidates, hears);
    const flaws = outcomes.flatMap((masters): Flaw[] => {
      const bad = masters.filter(({ router }) => !good.includes(router));
      const pairs = deaf.filter(({ one, other }) =>
        [one, other].every((own) => masters.some(({ router }) => router === own)),
      );
      if (pairs.length > 0) return pairs.map(({ flaw }) => ({ ...flaw, mayWork: bad.length === 0 }));
      const [master] = masters;
      if (!master) return (good.length > 0 ? good : alive).flatMap((router) => round.blameAbsence(router));
      return bad.length > 0 ? round.blameHolder(master) : blameUseless(files, master.router);
    });
    return { holders: [...new Set(outcomes.flat().map(({ router }) => router.host))], flaws };
  };
  const effect = {
    title: 'keepalived ignores a part of its file',
    harm: 'that has no effect',
    severity: 'advice',
  } as const;
  const unheard = {
    ...effect,
    title: 'The keepalived hosts do not hear each other',
    harm: 'only their checks keep two from taking the address',
  };
  const remarks = [
    ...deaf.map(({ flaw }) => ({ ...flaw, effect: unheard })),
    ...routers.flatMap((router) => blameIgnored(router).map((flaw) => ({ ...flaw, effect }))),
    ...routers.flatMap((router) => adviseOnUpgrade(files, router)),
  ];
  return { remarks, elect };
}

function flawAt(place: SourceLine, fact: string, remedy: string | Fix): Flaw {
  return {
    rule: 'virtual-ip',
    fact,
    setting: toSetting('keepalived', place),
    remedy: typeof remedy === 'string' ? `${remedy}, and reload keepalived` : remedy,
  };
}

const CHECK_PASSES =
  "The check passes as keepalived's `script_user` on a host that should have the address. With `weight 0`, no host takes it otherwise.";

/** Strict mode ignores `authentication`, which comes into force without it. */
const LEAVE_STRICT_MODE =
  'remove `vrrp_strict`, `strict_mode` and `no_accept` on all hosts, give them the same `authentication`';

/** A failed check without a weight gives up the address whatever the priorities are, also with `nopreempt`. */
function removeWeights(tracks: readonly Track[]): Fix {
  const names = formatList(tracks.map(({ name }) => name));
  return toFix(`change each weight of ${names} to \`weight 0\` on all hosts, and reload keepalived`, CHECK_PASSES);
}

/** Tracks a program's process, or else the primary role. Unlike `killall -0`, pgrep needs no right to signal. */
function trackScript(files: Files, program: string | undefined, replaced?: Track): Fix {
  const findScript = (node: FileNode | undefined): string => {
    if (program) return `/usr/bin/pgrep -x ${program}`;
    const url = findRestUrl(files, node);
    const login = node?.rest?.verifyClient === 'required' ? ' --cert <certificate> --key <key>' : '';
    return `/usr/bin/curl -sf${url.startsWith('https') ? 'k' : ''}${login} ${url}/${files.layout.isStandbyCluster ? 'leader' : 'primary'}`;
  };
  return groupHosts(files, files.deployment.virtualIp.keepalived, findScript)
    .map(({ value, where }) =>
      toFix(
        `on ${where}, put a new \`vrrp_script\` with \`script "${value}"\` and \`weight 0\` above the instance, list it in \`track_script\`${replaced ? ` in place of ${replaced.name}` : ''}, and reload keepalived`,
        CHECK_PASSES,
      ),
    )
    .reduce(bothFixes);
}

/** The election in one moment. `good` are the routers whose hosts would lead the calls to the leader. */
class Round {
  constructor(
    private readonly files: Files,
    private readonly listeners: readonly Listener[],
    private readonly moment: FailureCase,
    private readonly good: readonly Router[],
  ) {}

  candidate(router: Router): Candidate | undefined {
    const isIdeal = this.good.length === 0 || this.good.includes(router);
    const priority = priorityOf(router, (track) => this.isUp(router, track, this.moment) ?? isIdeal);
    return priority === undefined || blameStart(this.files, router) ? undefined : { router, priority };
  }

  /** Why a router takes no part. A check that fails on a host that does not work is right. */
  blameAbsence(router: Router): Flaw[] {
    const refusal = blameStart(this.files, router);
    if (refusal) return [refusal];
    if (!this.good.includes(router)) return this.blameGap();
    return tracksOf(router)
      .filter((track) => this.isUp(router, track, this.moment) === false)
      .map((track) => {
        const { role } = router.checks.get(track.check?.value ?? '') ?? {};
        if (role?.isReported === false) return { ...blameRole(this.files, track, role.name), restsOn: role.restsOn };
        const fact = `keepalived's check ${track.name} fails on a host that should have the address`;
        const program = needsLeader(this.files.way) ? undefined : this.files.way.atAddress;
        return flawAt(track.check ?? track, fact, trackScript(this.files, program, track));
      });
  }

  /** Why a host has the address although it leads to a replica or to a dead program. */
  blameHolder({ router, priority }: Candidate): Flaw[] {
    const { files, moment } = this;
    const dead = isDead(files, moment, router.host, moment.dead?.program) ? moment.dead?.program : undefined;
    const node = nodeOn(files, router.host);
    const atBest: FailureCase = { leader: dead || !node ? moment.leader : node };
    const tracks = tracksOf(router).filter(({ kind }) => kind !== 'interface');
    const noticing = tracks.filter(
      (track) => this.isUp(router, track, moment) !== true && this.isUp(router, track, atBest) !== false,
    );
    const [best] = this.good.flatMap((one) => this.candidate(one) ?? []).toSorted((a, b) => b.priority - a.priority);
    const failing = this.good.flatMap((one) => this.blameAbsence(one));
    // A dead program is no fault of this file where no host does better, or where the address follows the leader.
    if (moment.dead && this.good.length === 0) return [];
    if (dead && noticing.length === 0 && this.followsLeader(router)) return [];
    const flaws = ((): Flaw[] => {
      if (noticing.length === 0) return failing.length > 0 ? failing : [blameBlindness(files, router, dead)];
      if (!best || (failing.length > 0 && best.priority <= priority))
        return failing.length > 0 ? failing : this.blameGap();
      if (best.priority > priority) {
        const fact = 'with `nopreempt`, keepalived does not take the address from a host whose weight has fallen';
        return [flawAt(best.router.preempts, fact, removeWeights(noticing))];
      }
      const fact = `keepalived's weight is too small: a failed check leaves priority ${priority}, against ${best.priority} on a host that works`;
      return [flawAt(noticing[0]?.weight ?? router, fact, removeWeights(noticing))];
    })();
    const isUnread = tracks.some((track) => this.isUp(router, track, moment) === undefined);
    return flaws.map((flaw) => ({ ...flaw, isScriptable: !flaw.isRefusal, ...(isUnread && { mayWork: true }) }));
  }

  /** Only the hosts can tell that the leader has no keepalived. */
  private blameGap(): Flaw[] {
    const { files, moment } = this;
    const isThere = files.deployment.virtualIp.controllers.some(({ host }) => leads(files, moment, host));
    if (!files.isFromHosts || isThere || moment.dead) return [];
    const fact = `${moment.leader.label} runs no keepalived`;
    return [
      {
        rule: 'virtual-ip',
        fact,
        setting: undefined,
        remedy: 'run keepalived with the same instance and checks on each node that can become the leader',
      },
    ];
  }

  private followsLeader(router: Router): boolean {
    return tracksOf(router).some(
      (track) => new Set(this.files.nodes.map((leader) => this.isUp(router, track, { leader }))).size > 1,
    );
  }

  /** Undefined where the files do not tell. */
  private isUp(
    router: Router,
    { kind, check: key, isReverse, weight }: Track,
    moment: FailureCase,
  ): boolean | undefined {
    if (kind === 'interface') return !isReverse;
    const check = key && router.checks.get(key.value)?.check;
    const { files, listeners } = this;
    // Without a weight, no host takes the virtual IP before this check passes, so nothing answers there.
    const isUnheld = (one: Probe): boolean => weight.value === 0 && 'host' in one && one.host === VIRTUAL_IP;
    const answer = (one: Probe): Answer | undefined =>
      isUnheld(one) ? ANSWERS[one.kind].at(-1) : answerTo(one, router.host, moment, { files, listeners });
    const answers = new Map(check?.asks.map((one) => [one, answer(one)]));
    if (!check || [...answers.values()].includes(undefined)) return undefined;
    return passes(check, (probe) => answers.get(probe) ?? 'none') !== isReverse;
  }
}

/** No track changes when the host stops working. `program` has died; without it, the node is a replica. */
function blameBlindness(files: Files, router: Router, program: Listener['program'] | undefined): Flaw {
  const dead = program && TITLES[program];
  const [ignored] = blameIgnored(router);
  if (ignored) return ignored;
  const tracks = tracksOf(router).filter(({ kind }) => kind !== 'interface');
  const remedy = trackScript(files, program);
  const [first] = tracks;
  if (!first)
    return flawAt(
      router,
      `keepalived tracks nothing, so ${dead ? `a dead ${dead}` : 'a replica'} keeps the address`,
      remedy,
    );
  const names = formatList(tracks.map(({ name }) => name));
  const fact = `keepalived's check ${names} does not tell ${dead ? `a dead ${dead} from a running one` : 'a replica from the leader'}`;
  return flawAt(first.check ?? first, fact, remedy);
}

function blameRole(files: Files, track: Track, role: string): Flaw {
  const other = role === 'master' ? 'Patroni 4 calls `primary`' : 'Patroni calls `master` before release 4';
  const fact = `keepalived's check ${track.name} looks for the role \`${role}\`, which ${other}`;
  return flawAt(track.check ?? track, fact, trackScript(files, undefined, track));
}

function adviseOnUpgrade(files: Files, router: Router): Flaw[] {
  const effect = {
    title: "keepalived's check will fail with Patroni 4",
    harm: 'after that upgrade the check fails on the primary',
    severity: 'advice',
  } as const;
  return tracksOf(router).flatMap((track) => {
    const { role } = router.checks.get(track.check?.value ?? '') ?? {};
    return role?.name === 'master' && role.isReported ? { ...blameRole(files, track, role.name), effect } : [];
  });
}

function blameIgnored(router: Router): Flaw[] {
  const ignored = router.tracks.filter((track) => !tracksOf(router).includes(track));
  return ignored.map((track) =>
    track.isDefined
      ? flawAt(
          track.weight,
          `keepalived ignores ${track.name}, since it has a weight beside priority 255 or a sync group`,
          removeWeights([track]),
        )
      : flawAt(
          track,
          `keepalived ignores ${track.name}, which no block above defines`,
          `put the block of that check above the instance, with the name ${track.name}`,
        ),
  );
}

function blameStart(files: Files, router: Router): Flaw | undefined {
  const { routerId, isStrict, peers, source } = router;
  const refusal = (place: SourceLine, fact: string, remedy: string): Flaw => ({
    ...flawAt(place, fact, toFix(`${remedy}, and restart keepalived`)),
    isRefusal: true,
  });
  if (!(Number(routerId?.value) >= 1 && Number(routerId?.value) <= 255))
    return refusal(
      routerId ?? router,
      'keepalived does not start without a `virtual_router_id` from 1 to 255',
      'give all hosts the same `virtual_router_id`, which no other cluster on the network has',
    );
  if (!router.hasInterface && !source)
    return refusal(
      router,
      'keepalived does not start without an `interface`',
      "set `interface` in the instance to the host's interface in the network of the address",
    );
  if (isStrict.value && peers.length > 0)
    return refusal(isStrict, 'keepalived does not start with `unicast_peer` in strict mode', LEAVE_STRICT_MODE);
  const sender = hostOfStandIn(source?.value ?? '') ?? 'nobody';
  if (!source || /^nobody/.test(sender) || isSameHost(sender, router.host, files.layout)) return undefined;
  return refusal(
    source,
    "keepalived's `unicast_src_ip` is not an address of its host",
    'give each host its own address as `unicast_src_ip`, and all others as `unicast_peer`',
  );
}

/** The right host has won, and the applications do not reach it all the same. */
function blameUseless(files: Files, router: Router): Flaw[] {
  if (!router.hasAddress) {
    const fact = `keepalived has another address than ${describeAddress(files)} on ${describeHost(files, router.host)}`;
    const flaw = flawAt(
      router.addresses[0] ?? router,
      fact,
      'give all hosts the `virtual_ipaddress` that the applications use',
    );
    // The applications may use that one.
    return [{ ...flaw, mayWork: !nodeOn(files, router.host) }];
  }
  if (router.accepts.value) return [];
  const fact = `with ${router.isStrict.value ? '`vrrp_strict`' : '`no_accept`'}, keepalived has the firewall drop all packets to the address`;
  return [flawAt(router.accepts, fact, LEAVE_STRICT_MODE)];
}

function blameDeafness(files: Files, receiver: Router, sender: Router): Flaw | undefined {
  const found = deafness(receiver, sender, files.layout);
  if (!found) return undefined;
  const { setting, place } = found;
  const flaw =
    setting === 'unicast_peer'
      ? flawAt(
          place,
          "keepalived's `unicast_peer` lacks another host with the address",
          'list all other hosts in `unicast_peer` of each host',
        )
      : flawAt(
          place,
          `keepalived's \`${setting}\` differs among the hosts, so they ignore each other's adverts`,
          setting === 'vrrp_version'
            ? 'give all hosts the same `version` in the instance'
            : `give all hosts the same \`${setting}\``,
        );
  return { ...flaw, effect: TWO_HOLDERS };
}
