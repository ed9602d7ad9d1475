import { Agent, request, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { linesOf } from '../../../core/http.js';
import { leaveRunning } from '../../../core/programs.js';
import { folderUntilExit } from '../../../core/temporary-folder.js';
import { timeout } from '../../../core/timeouts.js';
import { within } from '../../../core/wait.js';
import { noKubectl, spawnKubectl, type KubeAccess } from './kubectl.js';
import { parseAnswer } from '../../../core/json.js';

/**
 * Kubernetes' API, through one `kubectl proxy` on a socket that only this user can reach. So the user's own login
 * applies, and a request starts no process.
 */

/** The API has answered, and refuses. */
export class ApiRefusal extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

export interface ApiRequest {
  method?: 'POST' | 'PATCH' | 'DELETE';
  /** Below the namespace, unless it begins with `/`. */
  path: string;
  body?: object;
}

const API = "Kubernetes' API";
const sockets = new Map<string, Promise<string>>();
const agent = new Agent({ keepAlive: true });

function socketOf(access: KubeAccess): Promise<string> {
  const key = JSON.stringify([access.kubeconfig, access.context]);
  const start = async (): Promise<string> => {
    const socket = join(await folderUntilExit(), 'api');
    // Behind a gateway such as Rancher's, the address of the server has a path.
    const words = ['proxy', `--unix-socket=${socket}`, '--append-server-path'];
    const proxy = spawnKubectl(access, words);
    let said = '';
    proxy.stderr.on('data', (output: Buffer) => (said = (said + output.toString()).slice(-500)));
    const serving = new Promise((resolve, reject) => {
      proxy.stdout.once('data', resolve);
      proxy.once('error', (error) => reject(noKubectl(error.message, error)));
      proxy.once('close', () => {
        sockets.delete(key);
        reject(noKubectl(said));
      });
    });
    await within(serving, 'kubectl proxy', timeout('engineAnswer')).finally(() => leaveRunning(proxy));
    return socket;
  };
  const socket = sockets.get(key) ?? start();
  sockets.set(key, socket);
  return socket;
}

export function fullPath({ namespace }: KubeAccess, path: string): string {
  return path.startsWith('/') ? path : `/api/v1/namespaces/${namespace}/${path}`;
}

async function send(access: KubeAccess, asked: ApiRequest, signal: AbortSignal): Promise<IncomingMessage> {
  const { method = 'GET', body } = asked;
  const type = method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json';
  const sent = body === undefined ? '' : JSON.stringify(body);
  const headers = { 'content-type': type, 'content-length': Buffer.byteLength(sent) };
  const options = { socketPath: await socketOf(access), path: fullPath(access, asked.path), method, headers, agent };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ ...options, signal }, resolve)
      .on('error', reject)
      .end(sent);
  });
  const status = response.statusCode ?? 0;
  if (status < 300) return response;
  const said = await text(response);
  // Without a Status, the answer is kubectl's own: it has not reached the API.
  if (!/"kind": ?"Status"/.test(said)) throw noKubectl(said || `no answer of the API (${status})`);
  throw new ApiRefusal(status, (parseAnswer(said, API) as { message: string }).message);
}

/** @throws ApiRefusal; another error where no answer comes in time. */
export async function ask<T>(access: KubeAccess, asked: ApiRequest, timeoutMs = timeout('answer')): Promise<T> {
  await socketOf(access);
  const deadline = AbortSignal.timeout(Math.ceil(timeoutMs));
  try {
    return parseAnswer(await text(await send(access, asked, deadline)), API) as T;
  } catch (error) {
    throw deadline.aborted ? noKubectl(`no answer of the API within ${timeoutMs} ms`) : error;
  }
}

/** The lines of an answer that goes on, such as a watch or a log. Resolves once it has begun. */
export async function follow(access: KubeAccess, path: string, signal: AbortSignal): Promise<AsyncIterable<string>> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), timeout('answer'));
  const response = await send(access, { path }, AbortSignal.any([signal, late.signal])).finally(() =>
    clearTimeout(timer),
  );
  async function* lines(): AsyncGenerator<string> {
    try {
      yield* linesOf(response);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }
  return lines();
}
