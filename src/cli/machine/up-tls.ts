import { mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { endpointOf, patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { findDcs } from '../../cluster/components/dcs-models.js';
import { formatRest } from '../../cluster/components/patroni/rest.js';
import { TLS_USER, type TlsPart } from '../../cluster/components/tls.js';
import { shellQuoted } from '../../core/shell.js';
import { locateKeptStack } from '../../run/stack/kept-stack.js';

/** What `up` tells of a stack with TLS. */
export interface TlsFiles {
  servers: TlsPart[];
  authorityFile: string;
  /** For a shell to source: Patroni's variables for the logins, and libpq's for TLS and the password file. */
  loginFile: string;
}

/** Writes the authority and the logins, readable by their owner only. Undefined for a stack without TLS. */
export function writeTlsFiles(cluster: Cluster, passwordFile: string): TlsFiles | undefined {
  const {
    tls,
    topology: { tls: servers },
  } = cluster;
  if (!tls || !servers) return undefined;
  const folder = locateKeptStack(cluster.runId);
  const files = { servers, authorityFile: join(folder, 'ca.crt'), loginFile: join(folder, 'logins.sh') };
  const { name, tls: dcs } = findDcs(cluster.nodes)?.model ?? {};
  const variables: Record<string, string> = {
    PGPASSFILE: passwordFile,
    ...(cluster.needsTls && { PGSSLMODE: 'verify-ca', PGSSLROOTCERT: files.authorityFile }),
    ...(servers.includes('rest') && { PATRONI_RESTAPI_USERNAME: TLS_USER, PATRONI_RESTAPI_PASSWORD: tls.restPassword }),
    ...(dcs &&
      servers.some((server) => server === name) && {
        [dcs.loginVariables.user]: TLS_USER,
        [dcs.loginVariables.password]: tls.dcsPassword,
      }),
  };
  const lines = Object.entries(variables).map(([variable, value]) => `export ${variable}=${shellQuoted(value)}\n`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(files.authorityFile, tls.authority);
  writeFileSync(files.loginFile, lines.join(''), { mode: 0o600 });
  return files;
}

/** The commands that need the files. */
export function describeTls(cluster: Cluster, { authorityFile }: TlsFiles): string[] {
  const [first] = patroniNodes(cluster);
  if (!first) return [];
  const rest = `${formatRest(endpointOf(first, 'rest'))} --cacert ${formatPath(authorityFile)}`;
  const members = cluster.nodes.filter(({ site, ports }) => site === first.site && ports.get('client')?.tls);
  const hosts = members.map((member) => new URL(formatRest(endpointOf(member, 'client'))).host);
  const dcs = members[0] ? ` --dcs ${members[0].role}+https://${hosts.join(',')}` : '';
  return [
    `patroni-chaos import ${rest}`,
    `patroni-chaos watch --patroni ${rest}${dcs} --user ${cluster.topology.accounts.superuser.user}`,
  ];
}

/** A path for a shell, shortened with a tilde. */
export function formatPath(path: string): string {
  const home = `${homedir()}/`;
  return path.startsWith(home) ? `~/${shellQuoted(path.slice(home.length))}` : shellQuoted(path);
}
