import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { dcsNodesOf } from './dcs-nodes.js';

const portsOf = (...args: Parameters<typeof dcsNodesOf>) => dcsNodesOf(...args).map(({ ports }) => ports.get('client'));

it('gives every member the TLS and the login of the URL', async () => {
  const word = fc.string({ minLength: 1 });
  const property = fc.property(word, word, (user, password) => {
    const access = { login: { user, password }, tls: { rejectUnauthorized: true } };
    const url = `etcd+https://${encodeURIComponent(user)}:${encodeURIComponent(password)}@a:1,[::1]:2`;
    expect(portsOf(url, {}, {})).toMatchObject([
      { host: 'a', port: 1, ...access },
      { host: '::1', port: 2, ...access },
    ]);
  });
  await fc.assert(property, { seed: 1 });
});

it("takes Patroni's variables, and no TLS from the options of the REST API", () => {
  const env = { PATRONI_ETCD3_USERNAME: 'u', PATRONI_ETCD3_PASSWORD: 'p' };
  expect(portsOf('etcd://a:1', { cacert: 'ca.pem', insecure: true }, env)).toEqual([
    { host: 'a', port: 1, container: 1, login: { user: 'u', password: 'p' } },
  ]);
});

it('refuses what it cannot use, without the password', () => {
  expect(() => dcsNodesOf('consul+https://a:1')).toThrow('expected --dcs etcd for TLS or a login, got consul');
  expect(() => dcsNodesOf('etcd://u:secret@a')).toThrow(/got etcd:\/\/…@a$/);
  expect(() => dcsNodesOf('etcd://a:1', { dcsCacert: 'no-such.pem' })).toThrow('the file of --dcs-cacert');
});
