import { z } from 'zod';
import { duration } from '../../../core/duration.js';
import { expandVariables, ID, listVariables } from './template.js';

const METHOD = /^(GET|HEAD|POST|PUT|PATCH|DELETE|get|head|post|put|patch|delete)$/;
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const status = z.int().min(200).max(499);
const texts = z.union([z.string().min(1), z.array(z.string().min(1))], {
  error: 'expected a text, or a list of texts',
});
const scalar = z.union([z.string(), z.number(), z.boolean()], { error: 'expected a string, a number, true or false' });

/** The keys of a client that only an HTTP service has. */
export const serviceSchema = z
  .object({
    url: z.string().describe('Makes the client an HTTP service, which gets its requests here. It may have {id}.'),
    method: z
      .string()
      .regex(METHOD, 'expected GET, HEAD, POST, PUT, PATCH or DELETE')
      .describe('By default POST with a body, and otherwise GET.'),
    headers: z.record(z.string(), scalar).describe('Write ${NAME} for a variable, whose value no report shows.'),
    body: z
      .union([z.string(), z.record(z.string(), z.unknown()), z.array(z.unknown())], {
        error: 'expected a text, or a map or a list to send as JSON',
      })
      .describe('A text, or a map or a list to send as JSON. It may have {id}.'),
    status: z
      .union([status, z.array(status).min(1)], { error: 'expected a status from 200 to 499, or a list of them' })
      .describe('The statuses of a success; 200 to 299 by default.'),
    answer: z
      .strictObject({
        contains: texts.describe('A good body has this text, or all of these.'),
        excludes: texts.describe('A good body lacks this text, or all of these.'),
      })
      .partial()
      .describe('What the body of a success is. By default any body but JSON with a list of `errors`, as in GraphQL.'),
    rate: z.number().min(1).max(50).describe('Requests a second; 5 by default.'),
    timeout: duration('How long a request waits for its answer; 30s by default.'),
    stored: z.string().min(1).describe('A query whose first column has the {id} of each stored write.'),
    cached: z.boolean().describe('Its URL is meant to work without the database, as one that is served from a cache.'),
    database: z.string().min(1).describe('The database of that query; by default that of the load.'),
    env: z.record(z.string(), scalar).describe('Further variables of the service: { DB_HOST: "${PGHOST}" }.'),
    cwd: z.string().min(1).describe('Where its command starts; by default in the folder of this file.'),
    startTimeout: duration('How long the service may take to answer at first; 60s by default.'),
  })
  .partial();

export type ServiceKeys = z.infer<typeof serviceSchema>;

type Written = ServiceKeys & Partial<Record<'command' | 'image' | 'driver' | 'settings' | 'route', unknown>>;
type Complain = (path: string[], message: string) => void;

/** Complains of the keys of a client that contradict each other, or would have no effect. */
export function checkServiceKeys(entry: Written, complain: Complain): void {
  const refuse = (keys: readonly (keyof Written)[], condition: string): void => {
    for (const key of keys) if (entry[key] !== undefined) complain([key], `expected ${key} only ${condition}`);
  };
  const { url, command, image, stored, headers = {}, body } = entry;
  if (url === undefined) {
    refuse(serviceSchema.keyof().options, 'with a url');
    return;
  }
  const problem = findUrlProblem(url);
  // A message quotes the value at its path, which must not be a password.
  if (problem) complain(url.includes('@') ? [] : ['url'], problem);
  refuse(['driver', 'settings'], 'without a url');
  if (!command && !image) refuse(['env', 'route'], 'with a command or an image');
  if (!command || image) refuse(['cwd'], 'with a command of this machine');
  if (stored === undefined) refuse(['database'], 'with stored');
  for (const name of Object.keys(headers))
    if (!HEADER_NAME.test(name)) complain(['headers', name], 'expected the name of a header, such as Authorization');
  const request = JSON.stringify([url, headers, body]);
  if (request.includes('{"id":null}')) complain(['body'], `expected '${ID}' in quotes, since YAML reads it as a map`);
  else if (stored !== undefined && !request.includes(ID))
    complain(['stored'], `expected ${ID} in the url, a header or the body, so that the query can find each write`);
}

/** Why a text cannot be the URL of a service. The message does not repeat it, since it may hold a secret. */
export function findUrlProblem(written: string): string | undefined {
  // The run checks it again, once the variable has its value.
  if (written.startsWith('${')) return undefined;
  const url = expandVariables(written, () => '1');
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) return 'expected a URL such as http://127.0.0.1:8000/orders';
  const password = /^\w+:\/\/[^/:@]*:([^/]+)@/.exec(written)?.[1];
  if (password === undefined || listVariables(password).length > 0) return undefined;
  return "expected a variable for the password, since reports show the URL: 'http://user:${PASSWORD}@host/'";
}
