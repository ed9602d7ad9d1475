import { releasesOf } from '../../cluster/components/known-bugs/find.js';
import { formatList } from '../../core/words.js';
import { formatNodes, withPlace } from '../../deployment/describe.js';
import { byHand, setByHand, type Setting } from '../../cluster/source/edit.js';
import type { FileNode, Files } from '../../deployment/files.js';
import { bothFixes, requirement, type Fix } from '../../deployment/fix.js';
import { flagOf, intendedFlag } from '../../cluster/topology/programs/etcd/file.js';
import { DcsWalk, type Break } from '../../cluster/topology/programs/etcd/walk.js';
import { TWIN_RELEASE } from '../../cluster/topology/programs/etcd/flags.js';
import {
  inAnyDrill,
  LASTING_OUTAGE,
  type Found,
  type Problem,
  type Situation,
  type Subject,
  fileRule,
  reading,
} from '../rule.js';
import { listProgramsOnMachine } from '../../cluster/topology/layout.js';
import { listAdvertisedMembers } from '../../cluster/topology/programs/etcd/member.js';

/** The rules that follow each Patroni to one DCS with a majority. */

const UNFORMED = inAnyDrill('no-cluster');
const SNAPSHOT = 'You have a snapshot of etcd, and Patroni is paused meanwhile.';
const PAUSED = 'There is no failover until you resume Patroni.';

function byHandOnly(remedy: string, precondition = SNAPSHOT, cost = PAUSED): Fix {
  return { edits: [byHand(remedy)], preconditions: [requirement(precondition)], cost };
}

export const LIST_ALL = byHandOnly(
  'list the client address of every member under `hosts`, in place of any `host` or `url`, with their scheme as `protocol`, and restart each Patroni in a paused cluster',
  'The DCS has three members or more, and each node reaches them all.',
);

const RELEASE = { subject: 'the release of etcd', assumed: TWIN_RELEASE, option: '--running etcd=VERSION' };
const COPIES = { subject: "etcd's other files", assumed: 'like the first', option: '--etcd FILE for each member' };

const walks = new WeakMap<Files, DcsWalk>();

function dcsRule(name: string, check: (walk: DcsWalk, files: Files, subject: Subject) => Found | undefined): Problem {
  return fileRule(name, (files, subject) => {
    const { software = { releases: {} } } = subject.configuration;
    const [release] = releasesOf(software, 'etcd');
    const { instances } = files.deployment.etcd;
    const members = instances.map(({ config }) => config);
    const walk = walks.get(files) ?? new DcsWalk(files.layout, members, release);
    walks.set(files, walk);
    const found = check(walk, files, subject);
    const isOfCopies = found?.rulesOut && found.cause?.of === 'line' && instances.some(({ isCopy }) => isCopy);
    return isOfCopies ? { restsOn: COPIES, ...found } : found;
  });
}

const at = (path: string): Setting => ({ of: 'layout', path });

/** Its address, since the nodes' names stand for Patroni. */
function hostOf({ names, nodes }: Files, host: string): string {
  return names[host] ?? nodes.find(({ name }) => name === host)?.label ?? host.replace('dcs', 'member ');
}

/** "a and b: each has …; c has …" */
function describeFaults(files: Files, faults: readonly Pick<Break, 'host' | 'why'>[]): string {
  return [...new Set(faults.map(({ why }) => why))]
    .map((why) => {
      const hosts = [...new Set(faults.filter((one) => one.why === why).map(({ host }) => hostOf(files, host)))];
      return `${hosts.length > 1 ? 'each of ' : ''}${formatList(hosts)} ${why}`;
    })
    .join('; ');
}

/** The breaks of one kind, the nodes that meet them, and those of them that find no DCS at all. */
function breaksOf(
  kind: Break['kind'],
  walk: DcsWalk,
  files: Files,
): { breaks: Break[]; nodes: FileNode[]; cutOff: FileNode[] } {
  const walks = files.nodes.map((node) => {
    const { breaks, clusters } = walk.from(node.name);
    return { node, breaks: breaks.filter((one) => one.kind === kind), isCutOff: clusters.length === 0 };
  });
  const met = walks.filter(({ breaks }) => breaks.length > 0);
  const cutOff = met.filter(({ isCutOff }) => isCutOff).map(({ node }) => node);
  return { breaks: met.flatMap(({ breaks }) => breaks), nodes: met.map(({ node }) => node), cutOff };
}

function outcomeFor(
  cutOff: readonly FileNode[],
  otherwise: string,
): Pick<Found, 'severity' | 'rulesOut'> & { so: string } {
  if (cutOff.length === 0) return { severity: 'outage', so: otherwise };
  return { severity: 'no-failover', rulesOut: 'rto', so: `Patroni on ${formatNodes(cutOff)} finds no DCS` };
}

const splitDcs = dcsRule('split-dcs', (walk, files) => {
  const used = new Set(files.nodes.flatMap(({ name }) => walk.from(name).clusters));
  const clusters = walk.members.filter(({ host }) => used.has(host)).map((one) => walk.clusterOf(one));
  const [odd] = clusters.toSorted((a, b) => a.length - b.length)[0] ?? [];
  if (clusters.length < 2 || !odd) return undefined;
  const misspelled = odd.settings.find((one) => intendedFlag(one) === 'initial-cluster' && !flagOf(one));
  const unset = misspelled ? `initial-cluster is misspelled as ${misspelled.name}` : 'initial-cluster is not set';
  const why = odd.text('initial-cluster') === undefined ? unset : 'the members differ in initial-cluster';
  const each = clusters.map((members) => members.map(({ host }) => hostOf(files, host)).join(' + '));
  return {
    title: 'The members of etcd form separate clusters',
    severity: 'data-loss',
    text: `${why}, so etcd forms ${clusters.length} clusters (${each.join(', ')}): each can grant the leader key, and make a primary`,
    cause: misspelled ? odd.locate(misspelled) : odd.placeOf('initial-cluster'),
    sign: 'dcs-split',
    symptoms: inAnyDrill('split-brain', 'no-cluster'),
    rulesOut: 'one-primary',
    fix: byHandOnly(
      'keep the etcd that has the leader key; one at a time, stop each member outside its cluster, move its data directory aside, run `etcdctl member add`, and start it with the settings that this prints',
      `\`etcdctl member list\` differs between the members, and only one node is a primary. ${SNAPSHOT}`,
      `${PAUSED} If the etcd that you keep has one member, it has no quorum from the first \`member add\` until the new member has started. ` +
        'After ttl without a quorum, your proxy stops routing writes. etcd refuses the next `member add` for some seconds, so repeat that command.',
    ),
  };
});

const memberOut = dcsRule('dcs-member-out', (walk, files) => {
  const all = walk.members.flatMap((member) => {
    const fault = walk.whyOut(member);
    return fault ? { ...fault, host: member.host, isRefusal: member.refusal !== undefined } : [];
  });
  const faults = all.some(({ isRefusal }) => isRefusal) ? all.filter(({ isRefusal }) => isRefusal) : all;
  if (!faults[0]) return undefined;
  const { so, ...outcome } = outcomeFor(breaksOf('member', walk, files).cutOff, 'the DCS survives one failure less');
  const hosts = formatList(faults.map(({ host }) => hostOf(files, host)));
  return {
    ...outcome,
    title: faults[0].isRefusal ? 'etcd does not start with its settings' : 'A member of etcd cannot join the others',
    text: `etcd on ${describeFaults(files, faults)}: ${so}`,
    cause: faults[0].setting,
    ...(faults.every(({ restsOnRelease }) => restsOnRelease) && { restsOn: RELEASE }),
    sign: 'dcs-member-out',
    logged: /programs\.etcd\./,
    symptoms: UNFORMED,
    // With one member out, the restart of a healthy one can cost the majority.
    fix: byHandOnly(
      faults[0].isRefusal
        ? `correct that setting in each file that has it, and start etcd on ${hosts}; restart no member that runs`
        : `on ${hosts}, give etcd the \`initial-cluster\` and token of its peers, and its advertised URL in \`listen-peer-urls\`; restart it only there, with a new data directory if it has never joined`,
    ),
  };
});

const OPEN_GATEWAY: Fix = {
  edits: [setByHand({ 'enable-grpc-gateway': true }, 'for etcd, and restart one member at a time')],
  preconditions: [requirement(SNAPSHOT)],
  cost: PAUSED,
};

const USE_V3 = byHandOnly(
  'rename the section `etcd` to `etcd3` on all nodes, and restart all Patronis together in a paused cluster',
  'You have the output of `patronictl show-config`: the two APIs do not see the same keys.',
  `You have to set the dynamic configuration again. ${PAUSED}`,
);

const dcsApi = dcsRule('dcs-api', (walk, files) => {
  const { breaks, nodes, cutOff } = breaksOf('api', walk, files);
  if (!breaks[0] || !nodes[0]) return undefined;
  const lacksGateway = walk.members.some((member) => member.whyNotServing(3));
  const isOld = nodes[0].dcsClient?.api === 2;
  const { so, ...outcome } = outcomeFor(cutOff, 'its requests fail there');
  const section = withPlace(files, isOld ? '`etcd`' : '`etcd3`', at(`nodes.${nodes[0].name}.dcsClient`));
  return {
    ...outcome,
    title: 'etcd does not serve the API that Patroni uses',
    text: `Patroni's section ${section} uses the v${isOld ? 2 : 3} API, but ${describeFaults(files, breaks)}: ${so}`,
    cause: isOld ? at(`nodes.${nodes[0].name}.dcsClient`) : breaks[0].setting,
    ...(breaks.some(({ restsOnRelease }) => restsOnRelease) && { restsOn: RELEASE }),
    sign: 'dcs-api',
    symptoms: UNFORMED,
    fix: isOld ? { ...USE_V3, edits: [...(lacksGateway ? OPEN_GATEWAY.edits : []), ...USE_V3.edits] } : OPEN_GATEWAY,
  };
});

function mendAddress({ setting, isOfTls }: Break): Fix {
  if (setting.of === 'layout') return LIST_ALL;
  return byHandOnly(
    isOfTls
      ? 'give each Patroni the `protocol` at which all members of etcd listen, for https with `cacert`, `cert` and `key`, and restart it in a paused cluster'
      : 'add the URLs at which Patroni asks a member to its `listen-client-urls`, put only the one with its own address in `advertise-client-urls`, and restart one member at a time',
  );
}

const dcsAddress = dcsRule('dcs-address', (walk, files) => {
  const { breaks, nodes, cutOff } = breaksOf('address', walk, files);
  if (!breaks[0]) return undefined;
  const { so, ...outcome } = outcomeFor(cutOff, `Patroni on ${formatNodes(nodes)} can reach fewer members`);
  const isOfList = breaks[0].setting.of === 'layout';
  return {
    ...outcome,
    title: isOfList ? 'Patroni has a wrong address of the DCS' : 'etcd does not answer where Patroni asks it',
    text: `in the DCS, ${describeFaults(files, breaks)}: ${so}`,
    cause: breaks[0].setting,
    sign: 'dcs-address',
    logged: /nodes\.\w+\.dcs/,
    symptoms: UNFORMED,
    fix: breaks.map(mendAddress).reduce(bothFixes),
  };
});

/** Patroni replaces its list of addresses with those that the members advertise (dcs/etcd.py, _refresh_machines_cache). */
const sameAddress = dcsRule('dcs-same-address', (walk, files, { configuration }) => {
  const members = walk.members.filter((member) => !walk.whyOut(member));
  const advertised = listAdvertisedMembers(members);
  const hidden = members.filter(({ host }) => !advertised.includes(host));
  const [cause, ...otherCauses] = hidden.map((member) => member.placeOf('advertise-client-urls'));
  if (!cause || files.nodes.every(({ dcsClient }) => dcsClient?.usesProxies)) return undefined;
  const format = (hosts: readonly string[]): string => formatList(hosts.map((host) => hostOf(files, host)));
  const found = {
    title: 'Members of etcd advertise the same address',
    text: `etcd on ${format(hidden.map(({ host }) => host))} has another member's address in advertise-client-urls: Patroni then asks only ${format(advertised)}, whatever its own file lists`,
    cause,
    otherCauses,
    fix: byHandOnly(
      "put each member's own address in its `advertise-client-urls` (ETCD_ADVERTISE_CLIENT_URLS), and restart one member at a time",
      `Each member listens at that address, and every node reaches it. ${SNAPSHOT}`,
    ),
  };
  const machine = listProgramsOnMachine(advertised[0] ?? '', files.layout);
  if (advertised.some((host) => !machine.includes(host))) return { ...found, severity: 'advice' };
  const diesWithLeader = files.nodes.some(({ name, mayLead }) => mayLead && machine.includes(name));
  // In failsafe mode a leader outlasts its DCS, so only the loss of both is certain to stop writes.
  const { failsafeMode } = configuration.patroni;
  const ofLeader: Situation[] = diesWithLeader ? ['host-lost'] : [];
  const rulesOutIn: Situation[] = failsafeMode ? ofLeader : [...ofLeader, 'dcs-member-gone'];
  return {
    ...found,
    severity: 'no-failover',
    text: `${found.text}, and there is no failover while that host is down`,
    symptoms: [
      { harm: 'outage', when: ['dcs-member-gone'], lastsUntilHeal: true },
      ...(diesWithLeader ? [{ ...LASTING_OUTAGE, when: ofLeader }] : []),
    ],
    ...(rulesOutIn.length > 0 && {
      rulesOut: 'rto',
      rulesOutIn,
      rulesOutUnless: diesWithLeader ? (failsafeMode ? ['standby-gone'] : []) : ['host-lost'],
    }),
  };
});

const forcedCluster = dcsRule('dcs-force-new-cluster', (walk, files) => {
  const forced = walk.members.filter((one) => one.isOn('force-new-cluster') && walk.members.length > 1);
  if (!forced[0]) return undefined;
  return {
    title: 'A member of etcd splits off at its next start',
    severity: 'data-loss',
    text: `etcd on ${formatList(forced.map(({ host }) => hostOf(files, host)))} has force-new-cluster: at its next start it drops its peers and grants the leader key by itself, so there can be two primaries`,
    cause: forced[0].placeOf('force-new-cluster'),
    symptoms: [
      { harm: 'split-brain', when: ['dcs-member-gone', 'dcs-gone', 'host-lost'] },
      { harm: 'failover', when: ['dcs-member-gone'] },
    ],
    fix: byHandOnly(
      'remove `force-new-cluster`',
      '`etcdctl member list` shows all members at each of them.',
      'None: it needs no restart.',
    ),
  };
});

const ignoredSetting = dcsRule('dcs-ignored-setting', (walk) => {
  const slips = walk.members.flatMap((member) =>
    member.settings.flatMap((one) => {
      const meant = one.way === 'flag' || flagOf(one) ? undefined : intendedFlag(one);
      return meant
        ? {
            text: meant === one.name ? `${meant} at that place` : `${one.name} (did you mean ${meant}?)`,
            setting: member.locate(one),
          }
        : [];
    }),
  );
  if (!slips[0]) return undefined;
  return {
    title: 'etcd ignores a misspelled or misplaced setting',
    severity: 'advice',
    text: `etcd ignores ${formatList(slips.map(({ text }) => text))}, and uses its default`,
    cause: slips[0].setting,
    fix: byHandOnly('correct the setting or remove it, and restart one member of etcd at a time'),
  };
});

/** Only etcd's leader compacts, and any member can lead (patroni#2342, etcd#13716). */
const neverCompacts = dcsRule('etcd-never-compacts', ({ members }, files) => {
  const lacking = members.filter(
    (one) => one.isWhole && /^0+[hms]?$/.test(one.text('auto-compaction-retention') ?? '0'),
  );
  if (!lacking[0] || !files.nodes.some(({ dcsClient }) => dcsClient?.api === 3)) return undefined;
  return {
    title: 'etcd never compacts its history',
    severity: 'advice',
    text: `etcd on ${formatList(lacking.map(({ host }) => hostOf(files, host)))} has no auto-compaction-retention: it keeps every revision of Patroni's keys, and refuses writes once they fill its quota`,
    cause: lacking[0].placeOf('auto-compaction-retention'),
    fix: byHandOnly(
      "set etcd's `auto-compaction-mode` to `periodic` and its `auto-compaction-retention` to `1h`, and restart one member at a time",
      `Nothing else compacts this etcd, and no client needs revisions older than an hour. All members are healthy. ${SNAPSHOT}`,
    ),
  };
});

export const DCS_WAY_RULES = [
  splitDcs,
  dcsApi,
  dcsAddress,
  sameAddress,
  memberOut,
  ...[forcedCluster, ignoredSetting, neverCompacts].map((problem) => reading(['etcd'], problem)),
];
