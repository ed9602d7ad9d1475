import { expect, it } from 'vitest';
import { withEnvironment } from './node-config.js';

it.each([
  ['LABELS', '{"app": "a", "b/c": "d"}', { labels: { app: 'a', 'b/c': 'd' } }],
  ['LABELS', 'app: a, b: c', { labels: { app: 'a', b: 'c' } }],
  ['PORTS', '[{"name": "pg", "port": 7432}]', { ports: [{ name: 'pg', port: 7432 }] }],
  ['PORTS', '- name: pg\n  port: 7432\n', { ports: [{ name: 'pg', port: 7432 }] }],
  ['USE_ENDPOINTS', 'false', { use_endpoints: false }],
])('reads PATRONI_KUBERNETES_%s=%s as Patroni does', (name, text, kubernetes) => {
  expect(withEnvironment({}, { [`PATRONI_KUBERNETES_${name}`]: text })).toEqual({ kubernetes });
});
