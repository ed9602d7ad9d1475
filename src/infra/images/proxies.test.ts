import { expect, it } from 'vitest';
import { selectProxies } from './proxies.js';

const NONE = { env: {}, configured: {}, apt: '' };

it("takes each variable from the environment, else from Docker's config.json, else from apt", () => {
  const env = { HTTPS_PROXY: 'http://env:1', PATH: '/bin' };
  const configured = { httpsProxy: 'http://docker:1', noProxy: 'localhost' };
  expect(selectProxies({ env, configured, apt: 'http://apt:3142' }, true)).toEqual({
    variables: {
      http_proxy: 'http://apt:3142',
      HTTP_PROXY: 'http://apt:3142',
      https_proxy: 'http://env:1',
      HTTPS_PROXY: 'http://env:1',
      no_proxy: 'localhost',
      NO_PROXY: 'localhost',
    },
    needsHostNetwork: false,
  });
});

it.each(['http://localhost:3128', 'http://me:secret@127.0.0.1:3128/', '127.0.0.1:3128', 'http://[::1]:3128'])(
  'reaches %s through the network of the host, or leaves it out',
  (http_proxy) => {
    const given = { ...NONE, env: { http_proxy } };
    expect(selectProxies(given, true)).toMatchObject({ variables: { http_proxy }, needsHostNetwork: true });
    expect(selectProxies(given, false)).toEqual({ variables: {}, needsHostNetwork: false });
  },
);
