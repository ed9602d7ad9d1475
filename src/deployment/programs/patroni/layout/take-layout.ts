import { decidedText } from '../../../../cluster/source/addresses.js';
import { listDeclaredNames } from '../../../machines.js';
import type { Network } from '../../../network.js';
import type { Findings, Place, Section } from '../../../../cluster/source/section.js';
import type { WalReport } from '../../../../cluster/state/lasting-troubles.js';
import type { Layout, Legend, NodeLayout } from '../../../../cluster/topology/layout.js';
import type { Programs } from '../../../deployment.js';
import type { PatroniMember } from '../../../../cluster/components/patroni/client.js';
import { readDynamicConfig } from '../../../../cluster/components/patroni/dynamic-config.js';
import { usedDcsSection } from '../../../../cluster/components/patroni/node-config.js';
import { isTruthy, parseInteger, scalarText, type Mapping } from '../../../../cluster/components/patroni/values.js';
import { Accounts } from './accounts.js';
import { initdbOptions, type NodeContext } from './context.js';
import { takeAgent, takeDcsClient } from './dcs-client.js';
import { takeLogicalSlots } from './dependencies.js';
import { INVENTED } from './coverage.js';
import { takeNode } from './node.js';
import { settleLogins } from './logins.js';
import { omit, BY_DEFAULT } from '../../../../cluster/components/patroni/source/reasons.js';

interface LayoutSources {
  network: Network;
  nodeCount: number;
  wal: WalReport | undefined;
  dynamic: Section;
  etcd: Programs['etcd'];
  /** By node: the keys of its file that the twin gets as they are. */
  otherKeys: Readonly<Record<string, Mapping>>;
  /** Those of a running cluster, in the order of the nodes. */
  members?: readonly PatroniMember[] | undefined;
}

/** Translates the user's hosts, addresses and logins into stand-ins, with their mistakes. */
export function takeLayout(
  { network, nodeCount, dynamic, etcd, wal, otherKeys, members }: LayoutSources,
  findings: Findings,
): { layout: Layout; legend: Legend } {
  const { standIns } = network;
  const machines = Array.from({ length: nodeCount }, (_one, index) => network.machine(`patroni${index + 1}`));
  const files = machines.flatMap(({ file }) => file ?? []);
  const bootstrap = files.map((file) => file.section('bootstrap')).find(({ keys }) => keys.length > 0);
  const shared = { dynamic, bootstrap, network, findings, accounts: new Accounts(files, standIns, findings) };
  const contexts = machines.map((machine): NodeContext => {
    const owner = [machine, ...machines].find(({ file }) => file) ?? machine;
    const locate = (setting: string, place: Place): void => standIns.locate(`nodes.${machine.node}.${setting}`, place);
    return { ...shared, machine, owner, file: owner.file, locate };
  });
  const nodes = contexts.map((context, index): [string, NodeLayout] => {
    const { node, addresses } = context.machine;
    const shown = addresses.find((one) => !INVENTED.test(one)) ?? addresses[0];
    if (shown !== undefined) standIns.names[node] = shown;
    const dcsClient = takeDcsClient(context, etcd.hasOwnFiles);
    const agent = etcd.members && takeAgent(context, etcd.members);
    const others = otherKeys[context.owner.node];
    const own = { site: takeSite(context, members?.[index]), otherKeys: isTruthy(others) ? others : undefined };
    return [
      node,
      {
        ...identityOf(context, files),
        ...own,
        dcs: etcd.members?.listed.get(node),
        ...agent,
        dcsClient,
        ...takeNode(context),
      },
    ];
  });
  if (network.isTrial) findings.assume('addresses of the loopback', 'a trial with all nodes on one host', BY_DEFAULT);
  const { pause, standby_cluster: standby } = readDynamicConfig(dynamic.values);
  if (pause) standIns.locate('paused', dynamic.place('pause'));
  if (standby) standIns.locate('isStandbyCluster', dynamic.place('standby_cluster'));
  if (bootstrap) standIns.locate('initdb', bootstrap.place('initdb'));
  const layout: Layout = {
    nodes: Object.fromEntries(nodes),
    sharedHosts: sharedHosts(network, etcd.members?.beside ?? []),
    initdb: bootstrap && initdbOf(bootstrap),
    paused: pause || undefined,
    isStandbyCluster: standby ? true : undefined,
    ...(contexts[0] && takeLogicalSlots(contexts[0], wal)),
  };
  for (const context of contexts) settleLogins(layout, context);
  // The copy has no undefined values, and no object twice, which YAML would write as an alias.
  const plain = JSON.parse(JSON.stringify(layout)) as Layout;
  return { layout: plain, legend: { names: standIns.names, places: standIns.places } };
}

/** A node without a file gets no site: that of another node would be a guess which decides where commits wait. */
function takeSite({ machine: { file }, owner, locate }: NodeContext, member?: PatroniMember): string | undefined {
  if (file && 'site' in file.values) locate('site', file.place('site'));
  if (!file && !member && isTruthy(owner.file?.values['site']))
    owner.file?.note('site', {
      why: 'assumed: the nodes whose files are not given have no site',
      kind: 'assumed',
      option: '--patroni FILE',
      changesSettings: true,
    });
  return member?.site || scalarText(file?.take('site')) || undefined;
}

/** Patroni keeps its keys below /namespace/scope (dcs/__init__.py). `etcd` and `etcd3` do not see each other's keys. */
function identityOf({ machine, network, locate }: NodeContext, files: readonly Section[]): NodeLayout {
  const { file, name } = machine;
  if (!file) return {};
  const part = (one: Section, key: string, unset?: string): string | undefined =>
    [one, ...files].map(({ values }) => decidedText(values[key] ?? unset)).find(Boolean);
  const dcsOf = (one: Section): string =>
    [one, ...files].flatMap(({ values }) => usedDcsSection(values) ?? [])[0] ?? '';
  const pathOf = (one: Section): string =>
    `${dcsOf(one)}/${part(one, 'namespace', 'service')}/${part(one, 'scope')}/`.replaceAll(/\/+/g, '/');
  const cluster = [...new Set(files.map(pathOf))].indexOf(pathOf(file)) + 1;
  const hasOneScope = files.every((one) => part(one, 'scope') === part(file, 'scope'));
  const key = hasOneScope && 'namespace' in file.values ? 'namespace' : 'scope';
  locate('cluster', file.place(files.every((one) => dcsOf(one) === dcsOf(file)) ? key : dcsOf(file)));
  locate('name', file.place('name'));
  const namesake = network.machines.find((one) => name !== undefined && one.name === name);
  return { cluster: cluster > 1 ? cluster : undefined, name: namesake === machine ? undefined : namesake?.node };
}

function sharedHosts(network: Network, beside: readonly [string, string][]): string[][] | undefined {
  const hosts = new Map<string, string[]>();
  for (const machine of network.machines) {
    const { node, addresses } = machine;
    const key = listDeclaredNames(machine)[0] ?? addresses[0] ?? node;
    const members = beside.filter(([one]) => one === node).map(([, member]) => member);
    hosts.set(key, [...(hosts.get(key) ?? []), node, ...members]);
  }
  for (const [member, address] of Object.entries(network.standIns.names))
    if (/^dcs\d$/.test(member) && !beside.some(([, one]) => one === member))
      hosts.set(address, [...(hosts.get(address) ?? []), member]);
  const shared = [...hosts.values()].filter((programs) => programs.length > 1);
  return shared.length > 0 ? shared : undefined;
}

/** Without the list, the cluster may well have been made in another way. */
function initdbOf(bootstrap: Section): Layout['initdb'] {
  const options = isTruthy(bootstrap.values['initdb']) ? initdbOptions(bootstrap) : undefined;
  if (!options) return undefined;
  const megabytes = parseInteger(options.get('wal-segsize')) ?? 0;
  const hasSize = Number.isInteger(Math.log2(megabytes)) && megabytes <= 1024;
  for (const name of options.keys()) {
    if (/^((no-)?data-checksums|auth(-host|-local)?)$/.test(name) || (name === 'wal-segsize' && hasSize)) continue;
    const isLocale = /encoding|locale|^(lc|icu)-/.test(name);
    const reason = omit(
      'data',
      isLocale ? 'locale and encoding' : 'it applies only once, when the data directory is created',
    );
    bootstrap.note('initdb', reason, `bootstrap.initdb.${/^[\w-]*/.exec(name)?.[0]}`);
  }
  const last = [...options.keys()].findLast((name) => name.endsWith('data-checksums'));
  return {
    checksums: last === undefined ? undefined : !last.startsWith('no-'),
    walSegmentSize: hasSize ? `${megabytes}MB` : undefined,
  };
}
