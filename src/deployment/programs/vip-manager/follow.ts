import { formatList } from '../../../core/words.js';
import { nameOf } from '../../describe.js';
import { setByHand } from '../../../cluster/source/edit.js';
import type { Files } from '../../files.js';
import { bothFixes } from '../../fix.js';
import {
  describeAddress,
  describeHost,
  isDead,
  leads,
  toFix,
  VIRTUAL_IP,
  type Flaw,
  type FailureCase,
  type VipElection,
} from '../../hop.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import { addressStandIn, hostOfStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { isSameHost } from '../../../cluster/topology/programs/way.js';
import { passedBy } from '../../../cluster/components/haproxy/health-check.js';
import { answerTo } from '../keepalived/probes.js';
import { usedDcsSection, valueAt } from '../../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { toSetting } from '../vip/context.js';
import {
  settingOf,
  STRICT_RELEASE,
  TWIN_LEADER_KEY,
  type VipManagerConfig,
} from '../../../cluster/components/vip-manager/config-file.js';
import { followPatroni, PATRONI_RELEASE, renameSettings } from './fixes.js';

/** Sources: checker/ and vipconfig/config.go of vip-manager 1.0.2 to 5.0.0. */

type Manager = VipManagerConfig & { host: string };

/** Whether it takes the address, and the line to blame if it is wrong in that. */
type Stance = { holds: boolean; flaw?: Flaw | undefined };

/** It reads etcd by API 3, and asks for exactly its key. */
const API_3_RELEASE = '2.0';

/** Whether its client for this `dcs-type` is etcd's. That of Consul asks one agent, and adds a key's first slash. */
function hasEtcdClient({ dcsType }: VipManagerConfig): boolean {
  return dcsType.value.startsWith('etcd');
}

/** vip-manager on each of its nodes. What the files leave open is taken to be right. */
export function modelVipManager(files: Files): VipElection {
  const managers = files.deployment.virtualIp.vipManager.map(({ host, config }) => ({ ...config, host: host.value }));
  const elect: VipElection['elect'] = (moment, works) => {
    const alive = managers.filter(({ host }) => !isDead(files, moment, host));
    const stances = alive.map((manager) => ({ host: manager.host, ...stanceOf(files, manager, moment) }));
    const holding = stances.filter(({ holds }) => holds);
    const holders = holding.map(({ host }) => host);
    const own = stances.filter(({ host }) => leads(files, moment, host));
    if (holders.length === 0 && own.length === 0 && files.isFromHosts) {
      const fact = `${moment.leader.label} runs no vip-manager`;
      const remedy =
        "run vip-manager on each node that can become the leader, with that node's own name and address in its file";
      return { holders, flaws: [{ rule: 'virtual-ip', fact, setting: undefined, remedy }] };
    }
    const wrong = holding.filter(({ host }) => !leads(files, moment, host) && (holders.length > 1 || !works(host)));
    const mayWork = holders.length > 0 && holders.every(works);
    const flaws = (holders.length === 0 ? own : wrong).flatMap(({ flaw }) => (flaw ? { mayWork, ...flaw } : []));
    return { holders, flaws };
  };
  return { remarks: managers.flatMap((one) => [...blameOldNames(one), ...blameKeptAddress(files, one)]), elect };
}

/** Whether the leader loses the address while the DCS is away. For an unknown release, the import lists an assumption. */
export function needsDcs(config: VipManagerConfig): boolean {
  const { version } = config;
  if (version === undefined) return false;
  if (isSince(version, STRICT_RELEASE)) return config.dcsType.value !== 'patroni';
  return hasEtcdClient(config) && !isSince(version, API_3_RELEASE);
}

function flawAt(manager: Manager, place: SourceLine | undefined, fact: string, remedy: Flaw['remedy']): Flaw {
  const setting = toSetting('vip-manager', place ?? manager.start);
  return {
    rule: 'virtual-ip',
    fact: `vip-manager ${fact}`,
    setting,
    remedy: typeof remedy === 'string' ? `${remedy}, and restart vip-manager` : remedy,
  };
}

/** A release that needs the DCS is told to ask Patroni anyway. A fix of its key or endpoints would contradict that. */
function stanceOf(files: Files, manager: Manager, moment: FailureCase): Stance {
  const unfit = blameStart(files, manager);
  const flaw = unfit ? { ...unfit, isRefusal: true } : blameAddress(files, manager);
  const ask = manager.dcsType.value === 'patroni' ? askPatroni : askDcs;
  const stance = flaw ? { holds: false, flaw } : ask(files, manager, moment);
  if (!stance.flaw || !needsDcs(manager)) return stance;
  const fix = followPatroni(files, manager);
  const isReplaced = !flaw || manager.missing.join() === 'trigger-key';
  return { ...stance, flaw: { ...stance.flaw, remedy: isReplaced ? fix : bothFixes(toFix(flaw.remedy), fix) } };
}

function blameAddress(files: Files, manager: Manager): Flaw | undefined {
  if (manager.ip?.value === addressStandIn(VIRTUAL_IP)) return undefined;
  const fact = `has another address than ${describeAddress(files)}`;
  return flawAt(manager, manager.ip, fact, 'give all nodes the `ip` that the applications use');
}

function askDcs(files: Files, manager: Manager, moment: FailureCase): Stance {
  const { value, host } = manager;
  const flaw = blameDcs(files, manager) ?? blameKey(files, manager) ?? blameEndpoints(files, manager, moment);
  if (flaw) return { holds: false, flaw };
  const wanted = value?.value ?? host;
  const isNode = files.nodes.some(({ name }) => name === wanted);
  const fact = `on ${describeHost(files, host)} waits for the leader ${nameOf(files, wanted)}, which is ${isNode ? 'another node' : "no member's name"}`;
  const remedy = 'set `trigger-value` on each node to the `name` of its own Patroni';
  return {
    holds: wanted === moment.leader.name,
    flaw: wanted === host ? undefined : flawAt(manager, value, fact, remedy),
  };
}

function blameStart(files: Files, manager: Manager): Flaw | undefined {
  const { missing, oldNames, dcsType, version, notNumber } = manager;
  if (notNumber) {
    const { name } = notNumber;
    const unit = settingOf(name) === 'netmask' ? 'bits' : settingOf(name) === 'retry-num' ? 'attempts' : 'milliseconds';
    return flawAt(
      manager,
      notNumber,
      `does not start, since \`${name}\` is not a number`,
      `write \`${name}\` as a plain number of ${unit}`,
    );
  }
  if (missing.length > 0) {
    const names = formatList(missing.map((name) => `\`${name}\``));
    const isRenamed = oldNames.length > 0 && version !== undefined && isSince(version, STRICT_RELEASE);
    const fact = `does not start without ${names}${isRenamed ? `; ${version} no longer reads the older names` : ''}`;
    if (isRenamed) return flawAt(manager, oldNames[0], fact, renameSettings(manager));
    const values = missing.map(
      (name) => [name, name === 'trigger-key' ? findLeaderKey(files) : `<your ${name}>`] as const,
    );
    return flawAt(
      manager,
      undefined,
      fact,
      setByHand(Object.fromEntries(values), 'where that is missing, and start vip-manager'),
    );
  }
  const types = [
    'etcd',
    'etcd3',
    'consul',
    ...(isSince(version ?? PATRONI_RELEASE, PATRONI_RELEASE) ? ['patroni'] : []),
  ];
  if (types.includes(dcsType.value)) return undefined;
  return flawAt(manager, dcsType, 'does not start with this `dcs-type`', followPatroni(files, manager));
}

/** It asks only its first endpoint, and compares the HTTP status with its value. */
function askPatroni(files: Files, manager: Manager, moment: FailureCase): Stance {
  const { key, value, endpoints, host } = manager;
  const [asked = { host, port: USUAL_PORTS.rest, tls: false }] = endpointsOf(manager);
  const url = (endpoints[0]?.value ?? 'http://localhost/') + (key?.value ?? '');
  const path = /^https?:\/\/[\w.]+(?::\d+)?\/*(\/.*)/.exec(url)?.[1];
  if (path === undefined) {
    const [place, lacking] = url.includes('://') ? [key, 'a slash between them'] : [endpoints[0], '`http://`'];
    const fact = `joins its endpoint and its key to a URL, which lacks ${lacking}`;
    return { holds: false, flaw: flawAt(manager, place, fact, followPatroni(files, manager)) };
  }
  const probe = { kind: 'http', ...asked, port: asked.port ?? CLOSED_PORT, path } as const;
  const answer = answerTo(probe, host, moment, { files, listeners: [] });
  if (answer === undefined) return { holds: leads(files, moment, host) };
  const holds = answer !== 'none' && value?.value === (answer.startsWith('ok') ? '200' : '503');
  const blame = (place: typeof key, fact: string): Stance => ({
    holds,
    flaw: flawAt(manager, place, fact, followPatroni(files, manager)),
  });
  if (value?.value !== '200')
    return blame(value, "compares `trigger-value` with Patroni's HTTP status, which is 200 on the leader");
  if (!isSameHost(asked.host, host, files.layout))
    return blame(endpoints[0], "asks only its first endpoint, which is not its own node's Patroni");
  if (answer === 'none')
    return blame(endpoints[0], 'asks Patroni at an address, port or scheme at which it does not answer');
  const passing = { all: 'replicas pass too', replicas: 'only replicas pass', none: 'no node passes', leader: '' };
  const others = passing[passedBy(`GET ${path}`) ?? 'none'];
  return others ? blame(key, `asks Patroni for a path that ${others}`) : { holds };
}

function endpointsOf({ endpoints, host: own }: Manager): { host: string; port: number | undefined; tls: boolean }[] {
  return endpoints.map(({ value }) => {
    const [, scheme, host = '', port] = /^(?:(\w+):\/\/)?([^:/]*)(?::(\d+))?/.exec(value) ?? [];
    return { host: hostOfStandIn(host) ?? own, port: port ? Number(port) : undefined, tls: scheme === 'https' };
  });
}

/** Whether it looks into another store than Patroni writes to. etcd keeps the keys of its two APIs apart. */
function blameDcs(files: Files, manager: Manager): Flaw | undefined {
  const { nodes } = files;
  const { dcsType, version } = manager;
  const section = usedDcsSection(...nodes.map(({ written }) => written));
  if (section === undefined) return undefined;
  const [own, theirs] = [dcsType.value, section].map((name) => name.replace(/3$/, ''));
  if (own !== theirs)
    return flawAt(manager, dcsType, `asks ${own}, but Patroni uses ${theirs}`, followPatroni(files, manager));
  const isSecure = nodes.some(({ written }) => valueAt(written, [section, 'protocol']) === 'https');
  // A member may serve its own host without TLS.
  const isPlain = ({ value }: { value: string }): boolean => value.startsWith('http://dcs');
  if (hasEtcdClient(manager) && isSecure && manager.endpoints.length > 1 && manager.endpoints.every(isPlain))
    return flawAt(
      manager,
      manager.endpoints[0],
      'asks etcd without TLS, but Patroni asks it with TLS',
      "begin each endpoint with `https://`, copy Patroni's `cacert`, `cert` and `key` to `etcd-ca-file`, `etcd-cert-file` and `etcd-key-file`",
    );
  if (!hasEtcdClient(manager) || version === undefined || isSince(version, API_3_RELEASE) === (section === 'etcd3'))
    return undefined;
  const fact = `${version} reads etcd by the v${section === 'etcd3' ? 2 : 3} API, which does not show the keys of Patroni's \`${section}\``;
  return flawAt(manager, dcsType, fact, followPatroni(files, manager));
}

/** Source: dcs/__init__.py, client_path. */
function findLeaderKey({ nodes }: Files): string {
  const file = nodes.find(({ written }) => written)?.written;
  const parts = [file?.['namespace'] ?? 'service', file?.['scope'] ?? '<scope>', valueAt(file, ['citus', 'group'])];
  return `/${parts.map(scalarText).join('/')}/leader`.replaceAll(/\/+/g, '/');
}

function blameKey(files: Files, manager: Manager): Flaw | undefined {
  const { key, version = API_3_RELEASE } = manager;
  const lacksSlash = `/${key?.value}` === TWIN_LEADER_KEY;
  const isExact = hasEtcdClient(manager) && isSince(version, API_3_RELEASE);
  if (key?.value === TWIN_LEADER_KEY || (lacksSlash && !isExact)) return undefined;
  const right = findLeaderKey(files);
  const fact = `follows ${lacksSlash ? 'a key without the first slash' : 'another key'}, but the leader key is ${right}`;
  return flawAt(manager, key, fact, setByHand({ 'trigger-key': right }, 'on each node, and restart vip-manager'));
}

/** Why it cannot read the key in this moment. Consul's agent may run on any host. */
function blameEndpoints(files: Files, manager: Manager, moment: FailureCase): Flaw | undefined {
  const { endpoints, host: own } = manager;
  if (moment.isDcsLost) return needsDcs(manager) ? blameRelease(files, manager) : undefined;
  const isConsul = !hasEtcdClient(manager);
  const listed = endpoints.length > 0 ? endpointsOf(manager) : [{ host: own, port: undefined }];
  const serving = listed.slice(0, isConsul ? 1 : undefined).filter(({ port }) => port !== CLOSED_PORT);
  const remedy = `list ${isConsul ? "the node's own agent first" : 'the client URL of every member'} under \`dcs-endpoints\``;
  if (serving.length === 0)
    return flawAt(manager, endpoints[0], 'has no endpoint at which a member of the DCS listens', remedy);
  if (serving.every(({ host }) => host.startsWith('nobody'))) {
    const fact = `asks only ${formatList(serving.map(({ host }) => nameOf(files, host)))}, which is not a member of the DCS`;
    const effect = {
      title: 'vip-manager asks no member of the DCS',
      harm: 'unless that is a load balancer, no leader gets the address',
    };
    return { ...flawAt(manager, endpoints[0], fact, remedy), effect, mayWork: true };
  }
  // A smaller DCS is lost with any member, which has its own rule.
  if ((files.deployment.dcsSize ?? Infinity) < 3 || serving.some(({ host }) => !isDead(files, moment, host)))
    return undefined;
  return {
    ...flawAt(
      manager,
      endpoints[0],
      `asks only one member of the DCS, on ${describeHost(files, serving[0]?.host ?? '')}`,
      remedy,
    ),
    effect: {
      title: 'vip-manager needs one member of the DCS',
      harm: 'while that member is down, the virtual IP does not follow the leader',
    },
  };
}

function blameRelease(files: Files, manager: Manager): Flaw {
  const fact = `${manager.version} removes the virtual IP while the DCS is down`;
  return {
    ...flawAt(manager, manager.dcsType, fact, followPatroni(files, manager)),
    effect: {
      title: 'vip-manager drops the virtual IP without the DCS',
      harm: 'writes stop even with failsafe_mode',
      severity: 'outage',
    },
  };
}

/** Its watch of etcd reconnects without an error, so it never learns of the failover (vip-manager issues 205 and 354). */
function blameKeptAddress(files: Files, manager: Manager): Flaw[] {
  const { version, dcsType } = manager;
  if (version === undefined || !hasEtcdClient(manager) || needsDcs(manager)) return [];
  const effect = {
    title: 'vip-manager keeps the virtual IP without the DCS',
    harm: 'after the failover two hosts have the address, and clients that reach the old one cannot write',
    severity: 'outage',
  } as const;
  const fact = `${version} keeps the virtual IP on a leader that is cut off from etcd`;
  return [{ ...flawAt(manager, dcsType, fact, followPatroni(files, manager)), effect }];
}

function blameOldNames(manager: Manager): Flaw[] {
  const { oldNames, version } = manager;
  if (!oldNames[0] || (version !== undefined && !isSince(version, STRICT_RELEASE))) return [];
  const fact = `reads ${formatList(oldNames.map(({ value }) => `\`${value}\``))} only up to release 4.2`;
  const harm = `${STRICT_RELEASE} ignores these names, and does not start without \`trigger-key\``;
  const effect = {
    title: `vip-manager ${STRICT_RELEASE} no longer reads these names`,
    harm,
    severity: 'advice',
  } as const;
  return [
    {
      ...flawAt(manager, oldNames[0], fact, renameSettings(manager)),
      effect,
    },
  ];
}
