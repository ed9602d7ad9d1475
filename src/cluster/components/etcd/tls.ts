import type { DcsTls } from '../dcs.js';
import { AUTHORITY_FILE, filesOf, TLS_USER } from '../tls.js';

const { cert, key } = filesOf('etcd');

/** Members verify each other. Clients log in with a password: an authority for them would demand their certificates. */
export const etcdTls: DcsTls = {
  packages: ['etcd-client'],
  administrator: 'root',
  loginVariables: { user: 'PATRONI_ETCD3_USERNAME', password: 'PATRONI_ETCD3_PASSWORD' },
  member: (environment, password) => ({
    ...Object.fromEntries(
      Object.entries(environment)
        .filter(([name]) => /^ETCD_(\w+_URLS|INITIAL_CLUSTER)$/.test(name))
        .map(([name, urls]) => [name, urls.replaceAll('http://', 'https://')]),
    ),
    ETCD_CERT_FILE: cert,
    ETCD_KEY_FILE: key,
    ETCD_PEER_CERT_FILE: filesOf('peer').cert,
    ETCD_PEER_KEY_FILE: filesOf('peer').key,
    // Go's own variable. With ETCD_PEER_TRUSTED_CA_FILE a member would also compare a peer's address with its
    // certificate, and refuse all that come through the proxy of the fault `latency`.
    SSL_CERT_FILE: AUTHORITY_FILE,
    // The password is random: stretching it would only take CPU time.
    ETCD_BCRYPT_COST: '4',
    CHAOS_ETCD_PASSWORD: password,
  }),
  patroni: (password) => ({ etcd3: { protocol: 'https', cacert: AUTHORITY_FILE, username: TLS_USER, password } }),
};
