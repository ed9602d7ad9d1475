import { Agent, request as requestPlain, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { Agent as TlsAgent, request as requestTls } from 'node:https';
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls, createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';

/** Where something listens. */
export interface Endpoint {
  /** As in libpq, it may be a path: that of the Unix socket of a tunnel. `port` is then the one at the other end. */
  host: string;
  port: number;
}

/** Where an HTTP server listens, and what it demands of its clients. */
export interface HttpEndpoint extends Endpoint {
  /** Absent for a server without TLS. */
  tls?: HttpTls;
  /** The header of that name, for HTTP basic authentication. */
  authorization?: string;
}

/** Certificates of the client and of the authority; `rejectUnauthorized` false accepts any server. */
export interface HttpTls extends Pick<SecureContextOptions, 'ca' | 'cert' | 'key' | 'ecdhCurve'> {
  rejectUnauthorized: boolean;
}

export interface HttpResponse {
  status: number;
  body: string;
}

interface HttpAnswer extends HttpResponse {
  headers: IncomingHttpHeaders;
}

/** Whether a host is the path of a Unix socket. */
export function isSocketPath(host: string): boolean {
  return host.startsWith('/');
}

/** The options of `net.connect` for an endpoint. */
export function socketOptionsOf({ host, port }: Endpoint): Endpoint | { path: string } {
  return isSocketPath(host) ? { path: host } : { host, port };
}

/** The same for `http.request`, where `path` has another meaning. */
function requestOptionsOf({ host, port }: Endpoint): Endpoint & { socketPath?: string } {
  return isSocketPath(host) ? { host: 'localhost', port, socketPath: host } : { host, port };
}

/** Keeps connections open where the server allows it: the observers ask several times a second. */
const agent = new Agent({ keepAlive: true, maxSockets: 8 });
const tlsAgent = new TlsAgent({ keepAlive: true, maxSockets: 8 });

/** Sends one GET; any status counts as an answer. @throws when no answer comes in time. */
export function get(endpoint: HttpEndpoint, path: string, timeoutMs: number): Promise<HttpAnswer> {
  return ask('GET', endpoint, path, timeoutMs);
}

/**
 * Sends one GET on a connection of its own. For servers that speak HTTP/1.0 and close it after each answer anyway, such
 * as Patroni's: takes half the CPU time of `get`. The caller has to notice where a body has been cut off.
 */
export function getOnce(endpoint: HttpEndpoint, path: string, timeoutMs: number): Promise<HttpResponse> {
  const { authorization } = endpoint;
  const { host, port } = requestOptionsOf(endpoint);
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const socket = connected(endpoint);
    const timer = setTimeout(() => socket.destroy(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    socket.on('error', reject);
    socket.on('close', () => {
      clearTimeout(timer);
      const answer = responseOf(Buffer.concat(chunks).toString());
      if (answer) resolve(answer);
      else reject(new Error('the connection was closed without an answer'));
    });
    const login = authorization === undefined ? '' : `authorization: ${authorization}\r\n`;
    socket.write(`GET ${path} HTTP/1.0\r\nhost: ${host}:${port}\r\n${login}\r\n`);
  });
}

function connected({ host, port, tls }: HttpEndpoint): Socket {
  return tls
    ? connectTls({ ...socketOptionsOf({ host, port }), ...tls, secureContext: contextOf(tls), ...serverName(host) })
    : connect(socketOptionsOf({ host, port }));
}

const contexts = new WeakMap<HttpTls, SecureContext>();

/** Making one costs a fifth of a handshake. */
function contextOf(tls: HttpTls): SecureContext {
  const context = contexts.get(tls) ?? createSecureContext(tls);
  contexts.set(tls, context);
  return context;
}

/** The name for a proxy that serves several (SNI); it must not be an address. */
function serverName(host: string): { servername?: string } {
  return isIP(host) === 0 && !isSocketPath(host) ? { servername: host } : {};
}

/** The response in the text of a connection; null without a status line and a blank line after the headers. */
function responseOf(text: string): HttpResponse | null {
  const status = /^HTTP\/1\.\d (\d{3})/.exec(text)?.[1];
  const head = text.indexOf('\r\n\r\n');
  return status === undefined || head < 0 ? null : { status: Number(status), body: text.slice(head + 4) };
}

/** Sends one POST with a JSON body, with the same rules as `get`. */
export function post(endpoint: HttpEndpoint, path: string, body: string, timeoutMs: number): Promise<HttpResponse> {
  return ask('POST', endpoint, path, timeoutMs, body);
}

/** Sends one POST, or a GET without a body, on a connection of its own. Yields the lines of an answer that goes on until the signal. */
export async function* askForLines(
  { host, port, tls, authorization }: HttpEndpoint,
  path: string,
  body: string | undefined,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const headers = authorization === undefined ? {} : { authorization };
  const method = body === undefined ? 'GET' : 'POST';
  const options = {
    ...requestOptionsOf({ host, port }),
    path,
    method,
    headers,
    signal,
    agent: false,
    ...tls,
    ...serverName(host),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (tls ? requestTls : requestPlain)(options, resolve).on('error', reject).end(body);
  });
  yield* linesOf(response);
}

/** The whole lines of an answer, as they come. */
export async function* linesOf(response: IncomingMessage): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of response.setEncoding('utf8')) {
    const lines = (rest + String(chunk)).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
}

/** Sends one PATCH with a JSON body, with the same rules as `get`. */
export function patch(endpoint: HttpEndpoint, path: string, body: string, timeoutMs: number): Promise<HttpResponse> {
  return ask('PATCH', endpoint, path, timeoutMs, body);
}

/** The code of a time-out after the connection was made. Before that, a time-out has no code. */
const NO_ANSWER = 'NO_ANSWER';
const ANSWER_LOST: readonly unknown[] = ['ECONNRESET', NO_ANSWER];

/** Whether a `post` or `patch` failed after its connection was made: the server may still carry the request out. */
export function isAnswerLost(error: unknown): boolean {
  return error instanceof Error && 'code' in error && ANSWER_LOST.includes(error.code);
}

// node:http rather than fetch: at the observers' request rate, fetch alone takes several per cent of a core.
function ask(
  method: string,
  { host, port, tls, authorization }: HttpEndpoint,
  path: string,
  timeoutMs: number,
  body?: string,
): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    const headers = {
      ...(body === undefined ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) }),
      ...(authorization === undefined ? {} : { authorization }),
    };
    const to = { ...requestOptionsOf({ host, port }), path, method, headers };
    const options = tls ? { ...to, agent: tlsAgent, ...tls, ...serverName(host) } : { ...to, agent };
    const asked = (tls ? requestTls : requestPlain)(options, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', fail);
      response.on('end', () => {
        clearTimeout(timer);
        resolve({
          status: response.statusCode ?? 0,
          headers: response.headers,
          body: Buffer.concat(chunks).toString(),
        });
      });
    });
    const timer = setTimeout(() => {
      const late = new Error(`no answer within ${timeoutMs} ms`);
      asked.destroy(asked.socket?.connecting === false ? Object.assign(late, { code: NO_ANSWER }) : late);
    }, timeoutMs);
    const fail = (error: Error) => {
      clearTimeout(timer);
      reject(error);
    };
    asked.on('error', fail);
    asked.end(body);
  });
}

/** Tells the socket of a tunnel from libpq's `host`, which names the folder of a socket. */
export const TUNNEL_SUFFIX = '.sock';
