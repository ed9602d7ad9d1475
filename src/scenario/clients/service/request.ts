import { request as requestPlain, STATUS_CODES, type IncomingMessage } from 'node:http';
import { request as requestTls } from 'node:https';
import { wallNow } from '../../../core/clock.js';
import { messageOf } from '../../../core/errors.js';
import type { Endpoint } from '../../../core/http.js';
import { formatDuration } from '../../../core/units.js';
import type { ClientWrite } from '../../../history/client.js';
import type { ServiceKeys } from './schema.js';
import { expandVariables, ID } from './template.js';
import type { Variables } from './variables.js';
import { maskOutput } from '../../../core/secrets/mask.js';

export interface ServiceRequest {
  url: URL;
  method: string;
  headers: Record<string, string>;
  body: string | undefined;
}

export interface Answer extends Pick<ClientWrite, 'outcome' | 'code' | 'message'> {
  status?: number;
}

interface SendOptions extends Pick<ServiceKeys, 'status' | 'answer'> {
  /** Where to connect in the place of the URL's host: the published port of a container. */
  via?: Endpoint | undefined;
  timeoutMs: number;
  /** Each ends the request as `unanswered`. */
  signals: readonly AbortSignal[];
}

const FIRST_ID = 1_000_000_000;
const MS_PER_ID = 5;
const READ_CHARACTERS = 1_048_576;
const SHOWN_CHARACTERS = 200;
const FORM = 'application/x-www-form-urlencoded';
const NEVER_SENT = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN'];

let lastId = 0;

/**
 * A number of ten digits that fits an `integer` column. It follows the clock, so that the rows of earlier runs and of
 * other services in the same table have other ids.
 */
export function takeId(): number {
  const byClock = FIRST_ID + (Math.floor(wallNow().getTime() / MS_PER_ID) % FIRST_ID);
  lastId = Math.max(lastId + 1, byClock);
  return lastId;
}

export function chooseMethod({ method, body }: ServiceKeys): string {
  return method?.toUpperCase() ?? (body === undefined ? 'GET' : 'POST');
}

/** Fills in the id and the variables. @throws TypeError if that gives no URL. */
export function buildRequest(service: ServiceKeys, variables: Variables, id: number): ServiceRequest {
  const fill = (text: string, escape = (value: string): string => value): string =>
    expandVariables(text.replaceAll(ID, String(id)), (name) => escape(variables[name] ?? ''));
  // A variable in the login or the query is one value. Elsewhere it may be a whole host or path.
  const [, login = '', place = '', query = ''] = /^(\w+:\/\/[^/?]*@)?([^?]*)(.*)$/s.exec(service.url ?? '') ?? [];
  const url = new URL(fill(login, encodeURIComponent) + fill(place) + fill(query, encodeURIComponent));
  let body =
    typeof service.body === 'object'
      ? fill(JSON.stringify(service.body), (value) => JSON.stringify(value).slice(1, -1))
      : service.body && fill(service.body);
  const headers: Record<string, string> = { host: url.host, accept: '*/*', 'user-agent': 'patroni-chaos' };
  if (body !== undefined) headers['content-type'] = /^\s*[{[]/.test(body) ? 'application/json' : FORM;
  for (const [name, value] of Object.entries(service.headers ?? {}))
    headers[name.toLowerCase()] = fill(String(value)).trim();
  // A variable in the value of a form's field is one value. Elsewhere it may be whole fields.
  if (typeof service.body === 'string' && headers['content-type']?.startsWith(FORM))
    body = service.body.replaceAll(
      /([^&=]*)(=[^&]*)?/g,
      (_field, name: string, value: string | undefined) => fill(name) + fill(value ?? '', encodeURIComponent),
    );
  if (body !== undefined) headers['content-length'] ??= String(Buffer.byteLength(body));
  return { url, method: chooseMethod(service), headers, body };
}

/** Sends a request once, on a connection of its own, and follows no redirect. Never rejects. */
export async function sendRequest({ url, body, ...head }: ServiceRequest, options: SendOptions): Promise<Answer> {
  const { via, timeoutMs } = options;
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), timeoutMs);
  const signal = AbortSignal.any([...options.signals, late.signal]);
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = url.protocol === 'https:' ? requestTls : requestPlain;
      const place = via && { hostname: via.host, port: via.port };
      request(url, { ...head, ...place, signal, agent: false }, resolve)
        .on('error', reject)
        .end(body);
    });
    return await readAnswer(response, options);
  } catch (error) {
    if (options.signals.some(({ aborted }) => aborted)) return { outcome: 'unanswered' };
    if (late.signal.aborted)
      return { outcome: 'indeterminate', code: 'TIMEOUT', message: `no answer within ${formatDuration(timeoutMs)}` };
    const { code = 'ERROR' } = error as NodeJS.ErrnoException;
    const outcome = NEVER_SENT.includes(code) ? 'rejected' : 'indeterminate';
    return { outcome, code, message: maskOutput(messageOf(error)).trim() || code };
  } finally {
    clearTimeout(timer);
  }
}

async function readAnswer(response: IncomingMessage, { status: wanted, answer }: SendOptions): Promise<Answer> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) if (text.length < READ_CHARACTERS) text += String(chunk);
  const status = response.statusCode ?? 0;
  const isSuccess = wanted === undefined ? status < 300 : [wanted].flat().includes(status);
  if (isSuccess && isGoodBody(text, answer)) return { outcome: 'ok' };
  if (isSuccess) {
    const message = `HTTP ${status} with a bad body: ${summarizeBody(maskOutput(text)) || 'no text'}`;
    return { outcome: 'indeterminate', code: 'BAD_BODY', message };
  }
  const { location } = response.headers;
  const detail =
    location === undefined ? maskOutput(text) : `a redirect to ${maskOutput(location).replace(/\?.*/, '')}`;
  const message = `HTTP ${status}: ${summarizeBody(detail) || (STATUS_CODES[status] ?? 'no text')}`;
  // An error may follow a commit, so no status proves that nothing was written.
  return { outcome: 'indeterminate', code: `HTTP_${status}`, message, status };
}

function isGoodBody(text: string, wanted: ServiceKeys['answer']): boolean {
  if (wanted === undefined) return !listsErrors(text);
  const isIn = (part: string): boolean => text.includes(part);
  return [wanted.contains ?? []].flat().every(isIn) && ![wanted.excludes ?? []].flat().some(isIn);
}

/** GraphQL reports a failure with the status 200, and a list of errors in the body. */
function listsErrors(text: string): boolean {
  try {
    const { errors } = JSON.parse(text) as { errors?: unknown };
    return Array.isArray(errors) && errors.length > 0;
  } catch {
    return false;
  }
}

/** Of a page, only the title is kept. */
function summarizeBody(text: string): string {
  const title = /<title>([^<]*)</i.exec(text)?.[1];
  return (title ?? text)
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, SHOWN_CHARACTERS);
}
