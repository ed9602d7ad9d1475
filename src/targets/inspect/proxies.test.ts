import { expect, it } from 'vitest';
import { ADDRESS_MODEL } from '../../cluster/components/address/model.js';
import { SERVICE_MODEL } from '../../cluster/components/kube-service/model.js';
import type { EffectiveConfig } from '../../history/events.js';
import { parseProxies } from './proxies.js';

it.each([
  ['', undefined, undefined],
  [
    'HAProxy version 3.0.11-1+deb13u1 2025/10/03 - https://haproxy.org/\npooler default',
    '3.0.11',
    { loginRetryMs: 15_000 },
  ],
  ['pooler 0.5\nHA-Proxy version 2.2.9-2 2023/04/10\npooler 2', '2.2.9', { loginRetryMs: 2000 }],
  ['pooler 1\npooler unknown', undefined, {}],
  ['pooler', undefined, {}],
])('reads %j', (output, haproxyVersion, pooler) => {
  expect(parseProxies(output)).toEqual({ haproxyVersion, pooler });
});

it.each([ADDRESS_MODEL, SERVICE_MODEL])('$title waits for a pooler that has met a dead server', ({ attemptMs }) => {
  const addedBy = (pooler: EffectiveConfig['pooler'], mode: 'gone' | 'crash-in-place'): number =>
    attemptMs({ pooler } as EffectiveConfig, mode) - attemptMs({} as EffectiveConfig, mode);
  expect(addedBy({ isCentral: false }, 'crash-in-place')).toBe(15_000);
  expect(addedBy({ isCentral: false }, 'gone')).toBe(0);
  expect(addedBy({ isCentral: true, loginRetryMs: 2000 }, 'gone')).toBe(2000);
});
