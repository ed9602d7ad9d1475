import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { Cleanup } from '../../core/cleanup.js';
import { ReopeningSession } from '../../core/postgres.js';
import { simulateTime } from '../../core/testing/simulate-time.js';
import { sharedSettings } from './shared-settings.js';

afterEach(() => void vi.restoreAllMocks());

it.each([
  ['an unchanged cluster stays', {}, false, 0, 0],
  ['a cluster with other tags is replaced', { nofailover: true }, false, 1, 1],
  ['an attached one only gets the warning', { nofailover: true }, true, 0, 1],
])('after a test, %s', async (_name, tags, attach, replacements, warnings) => {
  const status = { state: 'running', role: 'primary', patroni: { version: '4.0.7', scope: 'chaos' }, tags: {} };
  const answers: Record<string, object> = { '/patroni': status, '/cluster': { members: [] }, '/config': { ttl: 20 } };
  const server = createServer(({ url = '' }, response) => response.end(JSON.stringify(answers[url])));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const rest = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const cluster = { topology: {}, nodes: [{ name: 'db1', role: 'patroni', ports: new Map([['rest', rest]]) }] };
  vi.spyOn(ReopeningSession.prototype, 'query').mockResolvedValue([]);
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  simulateTime();

  const [cleanup, replace] = [new Cleanup(), vi.fn()];
  const options = { attach, scenario: { title: 'a test' } };
  const part = sharedSettings({ options, cleanup, signal: new AbortController().signal } as never, { replace });
  await part.stackReady?.({ cluster, targets: { direct: { db1: {} } } } as never);
  status.tags = tags;

  expect(await cleanup.close()).toEqual([]);
  expect(replace).toHaveBeenCalledTimes(replacements);
  expect(warn).toHaveBeenCalledTimes(warnings);
  for (const [text] of warn.mock.calls) expect(text).toContain('db1 differs in tags');
});
