import { expect, it } from 'vitest';
import type { StackNode } from '../cluster.js';
import { readHaproxyLog } from './log-lines.js';

const writeBackend = { name: 'primary', port: 5000, members: { 'pg-b': 'db2' } };
const node = { name: 'lb', ports: new Map(), writeBackend } as unknown as StackNode;

it("reads the backend for writes of a user's HAProxy, with the names of the members", () => {
  expect(readHaproxyLog(node, '[WARNING]  (212) : Server primary/pg-b is UP, reason: Layer7 check passed')).toEqual({
    ...{ kind: 'proxy-server', proxy: 'lb', backend: 'postgres_rw', port: '5000' },
    ...{ server: 'db2', up: true, detail: 'UP reason: Layer7 check passed' },
  });
});

it.for(['replicas/pg-b', 'postgres_rw/pg-b', 'primary/other', 'primary/constructor'])('leaves out %s', (server) => {
  expect(readHaproxyLog(node, `Server ${server} is UP, reason: Layer7 check passed`)).toBeNull();
});
