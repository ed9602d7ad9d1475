import type { RouterProgram } from '../router.js';
import { backendOf, BACKENDS } from './backends.js';

const CHANGE = /Server ([^\s/]+)\/(\S+) is (UP|DOWN)[,.]? ?(.*)/;

/**
 * HAProxy logs at once when a server changes state. Its statistics are only polled. Of a user's HAProxy only the
 * backend for writes is read, and its servers get the names of their members.
 */
export const readHaproxyLog: RouterProgram['readLog'] = (node, line) => {
  const [, name, server, state = '', reason = ''] = CHANGE.exec(line) ?? [];
  if (server === undefined) return null;
  const change = { kind: 'proxy-server' as const, up: state === 'UP', detail: `${state} ${reason}`.trim() };
  const { writeBackend } = node;
  if (!writeBackend) {
    const backend = BACKENDS.find((one) => one === name);
    return backend ? { ...change, ...backendOf(node, backend), server } : null;
  }
  const member = Object.entries(writeBackend.members).find(([one]) => one === server)?.[1];
  if (name !== writeBackend.name || member === undefined) return null;
  return { ...change, proxy: node.name, backend: 'postgres_rw', port: String(writeBackend.port), server: member };
};
