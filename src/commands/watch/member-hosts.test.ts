import { expect, it, onTestFinished, vi } from 'vitest';
import { clockFrom, newClockOrigin } from '../../core/clock.js';
import type { StatementAttempt } from './hatest/attempt.js';
import { openerFor } from './hatest/connect.js';
import type { HatestSettings } from './hatest/hatest-settings.js';
import { steadyPace, writes } from './hatest/loads.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { answerOf, PARSED, scriptedServer } from '../../scenario/workload/testing/scripted-server.js';
import { probedMembers } from './member-hosts.js';

it('writes to a member as soon as it takes writes, and only then, while the list leads nowhere', async () => {
  const received: string[] = [];
  let isReadOnly = 'on';
  const { host, port } = await scriptedServer((bytes, socket) => {
    const text = bytes.toString('latin1');
    received.push(text);
    socket.write(Buffer.concat([...(text.startsWith('P') ? [PARSED] : []), answerOf(isReadOnly)]));
  });
  const settings: HatestSettings = {
    ...{
      route: 'members',
      hosts: [{ host: '127.0.0.1', port: 1, password: undefined }],
      security: { sslmode: 'disable' },
      parameters: {},
    },
    ...{ user: 'app', database: 'app', rate: 20, readOnly: false, table: { schema: 'chaos', name: 'ledger' } },
    ...{ drop: false, durationMs: null, connectTimeoutMs: 1000, statementTimeoutMs: 1000 },
  };
  const member: StackNode = {
    name: 'b',
    role: 'patroni',
    ref: { via: 'none', id: 'node' },
    ip: host,
    ports: new Map(),
  };
  const clock = clockFrom(newClockOrigin());
  const attempts: StatementAttempt[] = [];
  const hosts = probedMembers([member], settings, () => ({ host, port, password: undefined }));
  const load = writes(
    {
      ...{ settings, index: 0, clock, open: openerFor(settings), fatal: () => undefined },
      record: (attempt) => attempts.push(attempt),
      pace: { ...steadyPace(settings, clock), hosts },
    },
    'run',
  );
  load.start();
  onTestFinished(() => load.drain());
  await vi.waitFor(() => expect(attempts).toContainEqual(expect.objectContaining({ code: 'READ_ONLY_SESSION' })), 5000);
  expect(received.join('')).not.toContain('ledger');
  isReadOnly = 'off';
  await vi.waitFor(() => expect(received.join('')).toContain('ledger'), 5000);
});
