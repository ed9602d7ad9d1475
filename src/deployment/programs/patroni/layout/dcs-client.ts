import { DCS_MODELS } from '../../../../cluster/components/dcs-models.js';
import { listOf, usedDcsSection } from '../../../../cluster/components/patroni/node-config.js';
import { isTruthy, scalarText, type Mapping } from '../../../../cluster/components/patroni/values.js';
import type { NodeLayout } from '../../../../cluster/topology/layout.js';
import { placeholderIn } from '../../../../cluster/source/placeholders.js';
import { isLocal, LOOPBACK, parseEndpoints } from '../../../../cluster/source/addresses.js';
import type { NodeContext } from './context.js';
import type { DcsMembers } from './dcs-members.js';
import { OWN_CREDENTIALS } from '../../../../cluster/components/patroni/source/reasons.js';

const API_OF: Readonly<Record<string, 2 | 3>> = { etcd: 2, etcd3: 3 };

/** An address with a scheme wins over `protocol`, and `cacert` alone turns nothing on (dcs/etcd.py, get_etcd_client). */
export function dcsSchemeOf({ proxy, url, hosts, protocol, scheme }: Mapping): string {
  return (
    /^(\w+):\/\//.exec(listOf(proxy ?? url ?? hosts)[0] ?? '')?.[1] ?? scalarText(protocol ?? scheme)
  ).toLowerCase();
}

/** How a node asks etcd. Without a file of etcd, the twin's own serves API 3 as Patroni asks for it. */
export function takeDcsClient(
  { file, network, findings, locate }: NodeContext,
  hasEtcdFiles: boolean,
): NodeLayout['dcsClient'] {
  const name = usedDcsSection(file?.values) ?? '';
  const api = API_OF[name];
  if (!file || !api || (api === 3 && !hasEtcdFiles)) return undefined;
  locate('dcsClient', file.place(name));
  if (!hasEtcdFiles) {
    findings.assume("etcd's v2 API", 'it is on, which requires enable-v2 since etcd 3.4', {
      kind: 'guess',
      guess: 'etcd-release',
      option: '--etcd FILE',
    });
    return { api };
  }
  const section = file.section(name);
  const { url, hosts, host, proxy, cert, use_proxies: usesProxies, username } = section.values;
  if (isTruthy(username))
    section.note('username', { why: "assumed: etcd accepts this login; the twin's asks for none", ...OWN_CREDENTIALS });
  const scheme = dcsSchemeOf(section.values);
  const viaLoopback = listOf(url ?? hosts ?? host).some((one) => parseEndpoints(one).some((own) => isLocal(own.host)));
  return {
    api,
    https: placeholderIn(scheme) ? undefined : scheme === 'https',
    hasCertificate: isTruthy(cert),
    viaLoopback: (viaLoopback && !network.isTrial) || undefined,
    usesProxies: isTruthy(proxy ?? usesProxies) || undefined,
  };
}

/** Whether a node's Patroni asks the member of the DCS on its host as its agent. The twin has no agent on another host. */
export function takeAgent(
  { file, machine, owner, network, locate }: NodeContext,
  { beside, size = 0 }: Pick<DcsMembers, 'beside' | 'size'>,
): Pick<NodeLayout, 'agentIsServer'> {
  const name = usedDcsSection(file?.values) ?? '';
  if (!file || !Object.values(DCS_MODELS).some(({ sections }) => sections[name]?.namesAgent)) return {};
  const section = file.section(name);
  const key = 'url' in section.values ? 'url' : 'host';
  // Without an address, Patroni asks the loopback.
  const [{ host } = { host: LOOPBACK }] = parseEndpoints(section.values[key]);
  if (isLocal(host) || network.named(host).includes(owner)) {
    if (!beside.some(([node]) => node === machine.node)) return {};
    locate('agentIsServer', section.place(key));
    return { agentIsServer: true };
  }
  const isMember = Object.entries(network.standIns.names).some(([one, own]) => one.startsWith('dcs') && own === host);
  if (isMember && size > 1 && machine === owner)
    section.note(key, {
      why: "changed: it names one server, and the twin's Patroni has a client agent, which outlasts the loss of any",
      kind: 'changed',
      affects: 'dcs',
      name: 'dcs-agent',
    });
  return {};
}
