import { listOf, usedDcsSection } from '../../node-config.js';
import { isTruthy, scalarText, type Mapping } from '../../values.js';
import type { NodeLayout } from '../../../../topology/layout.js';
import { placeholderIn } from '../../../../deployment/placeholders.js';
import { isLocal, parseEndpoints } from '../../../../deployment/addresses.js';
import type { NodeContext } from './context.js';
import { PREMISE } from '../reasons.js';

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
    findings.assume(
      "etcd's v2 API",
      'it is on, which requires enable-v2 since etcd 3.4; --etcd FILE has your setting',
      PREMISE,
    );
    return { api };
  }
  const section = file.section(name);
  const { url, hosts, host, proxy, cert, use_proxies: usesProxies, username } = section.values;
  if (isTruthy(username))
    section.note('username', { why: "assumed: etcd accepts this login; the twin's asks for none", ...PREMISE });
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
