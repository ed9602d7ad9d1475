import type { Instance } from '../../deployment.js';
import { formatList } from '../../../core/words.js';
import { formatHost } from '../../describe.js';
import { covers, listenPortOf, type FileNode, type Files, hasRestTls } from '../../files.js';
import { describeHost, nodeOn } from '../../hop.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';

/** The URL at which a program reaches the Patroni of its own host. A certificate seldom names the loopback. */
export function findRestUrl(files: Files, node: FileNode | undefined): string {
  const like = node?.written ? node : files.nodes.find(({ written }) => written);
  if (!node || !like) return "<URL of the node's own REST API>";
  const hasTls = hasRestTls(like);
  const isLocal = !hasTls && covers(files, like.rest?.listens ?? ['all'], 'loopback');
  const own = files.names[node.name] ?? `<address of ${node.label}>`;
  const host = isLocal && !own.includes(':') ? '127.0.0.1' : formatHost(own);
  return `${hasTls ? 'https' : 'http'}://${host}:${listenPortOf(like, 'restapi') ?? USUAL_PORTS.rest}`;
}

/** Groups the hosts of the virtual IP by the value that each needs. `where` is "each host" or "db1 and db2". */
export function groupHosts(
  files: Files,
  instances: readonly Instance<unknown>[],
  findValue: (node: FileNode | undefined) => string,
): { value: string; where: string }[] {
  const all = instances.map(({ host: { value: host } }) => ({ host, value: findValue(nodeOn(files, host)) }));
  return [...new Set(all.map(({ value }) => value))].map((value) => {
    const hosts = all.filter((one) => one.value === value).map(({ host }) => describeHost(files, host));
    return { value, where: hosts.length === all.length ? 'each host' : formatList(hosts) };
  });
}
