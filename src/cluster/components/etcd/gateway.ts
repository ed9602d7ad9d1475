import { z } from 'zod';
import { post, type HttpEndpoint, type HttpResponse } from '../../../core/http.js';
import { endpointOf, portOf, type StackNode } from '../cluster.js';
import { parseAnswer } from '../../../core/json.js';

/** The name of its port in a topology. */
export const ETCD_CLIENT_PORT = 'client';

/** A request has no token, or one that has expired or was lost in a restart (api/v3rpc/rpctypes/error.go). */
const NEEDS_LOGIN = /user name is empty|invalid auth token|revision of auth store is old/;

const tokens = new WeakMap<StackNode, string>();
/** Members of etcd 3.3, which has the gateway at /v3beta. 3.5 has not. */
const beta = new WeakSet<StackNode>();

/** Where a path of the v3 API's JSON gateway is, as far as earlier requests have shown, with their token. */
export function gatewayOf(node: StackNode, path: string): [endpoint: HttpEndpoint, path: string] {
  const authorization = tokens.get(node);
  const endpoint = { ...endpointOf(node, ETCD_CLIENT_PORT), ...(authorization ? { authorization } : {}) };
  return [endpoint, (beta.has(node) ? '/v3beta' : '/v3') + path];
}

/** A request to the gateway. Logs in if etcd asks for it; a refused login is the answer. */
export async function postV3(node: StackNode, path: string, body: string, timeoutMs: number): Promise<HttpResponse> {
  const answer = await send(node, path, body, timeoutMs);
  const { login } = portOf(node, ETCD_CLIENT_PORT);
  if (!login || answer.status === 200 || !NEEDS_LOGIN.test(answer.body)) return answer;
  tokens.delete(node);
  const account = JSON.stringify({ name: login.user, password: login.password });
  const granted = await send(node, '/auth/authenticate', account, timeoutMs);
  if (granted.status !== 200) return granted;
  tokens.set(node, z.object({ token: z.string() }).parse(parseAnswer(granted.body, 'etcd')).token);
  return send(node, path, body, timeoutMs);
}

async function send(node: StackNode, path: string, body: string, timeoutMs: number): Promise<HttpResponse> {
  const [endpoint, known] = gatewayOf(node, path);
  const answer = await post(endpoint, known, body, timeoutMs).catch((error: unknown) => {
    // A token holds a Raft index. A wiped etcd does not refuse it, but waits until it has reached that index.
    tokens.delete(node);
    throw error;
  });
  if (answer.status !== 404) return answer;
  const old = await post(endpoint, `/v3beta${path}`, body, timeoutMs);
  if (old.status === 404) beta.delete(node);
  else beta.add(node);
  return old;
}

/** The fields of a request for all keys with a prefix. */
export function prefixRange(prefix: string): { key: string; range_end: string } {
  const encoded = (text: string): string => Buffer.from(text).toString('base64');
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  return { key: encoded(prefix), range_end: encoded(end) };
}

const base64 = z.string().transform((text) => Buffer.from(text, 'base64').toString());

/** The gateway writes 64-bit numbers as strings, and omits zeros and empty lists. */
export const pairSchema = z.object({ key: base64, value: base64.default(''), mod_revision: z.coerce.number() });
