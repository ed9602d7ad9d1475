import type { PublishedPort, StackNode } from '../../cluster/components/cluster.js';
import type { DcsTls } from '../../cluster/components/dcs.js';
import { DCS_MODELS, DCS_NAMES, isDcs } from '../../cluster/components/dcs-models.js';
import { tlsOf } from '../../cluster/components/patroni/rest.js';
import { UsageError } from '../../core/errors.js';
import { withoutPassword } from '../../core/libpq/conninfo.js';
import { decodeUrlPart } from '../../core/url-part.js';

/** The options of `watch` for the TLS of the DCS. `cacert` and `insecure` are those of the REST API. */
export interface DcsOptions {
  dcsCacert?: string;
  dcsCert?: string;
  dcsKey?: string;
  cacert?: string;
  insecure?: boolean;
}

type Environment = Readonly<Record<string, string | undefined>>;

const [USUAL] = DCS_NAMES;
const INVALID = {
  code: 'DCS_URL',
  hint: `Example: --dcs ${USUAL}://10.0.0.1:PORT,10.0.0.2:PORT, or ${USUAL}+https://… with TLS. Without it Patroni is asked for its leader.`,
};

/**
 * The members of the DCS in `etcd://host1:2379,host2:2379` or `etcd+https://user:password@…`. A file for its TLS also
 * turns TLS on.
 * @throws UsageError `DCS_URL`, or as tlsOf and decodeUrlPart.
 */
export function dcsNodesOf(text: string, options: DcsOptions = {}, env: Environment = process.env): StackNode[] {
  const [, role, https, account, list = ''] = /^([a-z]+)(\+https)?:\/\/(?:(.*)@)?([^/@]+)\/?$/.exec(text) ?? [];
  const hosts = list.split(',').map((host) => /^(.+):(\d{1,5})$/.exec(host));
  if (!isDcs(role) || hosts.includes(null))
    throw new UsageError(
      `expected --dcs ${DCS_NAMES.join(', ')} with its hosts, got ${withoutPassword(text)}`,
      INVALID,
    );
  const { dcsCacert, dcsCert: cert, dcsKey: key, cacert, insecure } = options;
  const isSecure = (https ?? dcsCacert ?? cert ?? key) !== undefined;
  const { tls: supported } = DCS_MODELS[role];
  if (!supported && (isSecure || account !== undefined))
    throw new UsageError(`expected --dcs ${USUAL} for TLS or a login, got ${role}`, INVALID);
  const access = {
    ...(isSecure && { tls: tlsOf({ cacert: dcsCacert ?? cacert, cert, key, insecure }, '--dcs-') }),
    ...(supported && loginOf(account ?? '', supported, env)),
  };
  return hosts.map((match, index) => {
    const [, host = '', port] = match ?? [];
    const endpoint = { host: host.replace(/^\[|\]$/g, ''), port: Number(port) };
    const ports = new Map([['client', { ...endpoint, ...access, container: endpoint.port }]]);
    return { name: `${role}${index + 1}`, role, ref: { via: 'none', id: endpoint.host }, ip: endpoint.host, ports };
  });
}

function loginOf(account: string, { loginVariables }: DcsTls, env: Environment): Pick<PublishedPort, 'login'> {
  const [name = '', ...secret] = account.split(':');
  const user = decodeUrlPart(name) || env[loginVariables.user];
  const password = decodeUrlPart(secret.join(':')) || env[loginVariables.password];
  return user ? { login: { user, password: password ?? '' } } : {};
}
