import { escapeReordering } from '../../../core/reordering.js';
import { maskPrinted } from '../../../core/secrets/printed.js';
import type { ServiceKeys } from './schema.js';
import { expandVariables, listVariables } from './template.js';
import { DATABASE_VARIABLE, type Variables } from './variables.js';

export type Mask = (text: string) => string;

const SECRET_NAME = /pass|secret|token|key|auth|cookie|credential/i;
/** A shorter value, such as a port, is hidden only where it is known to be a secret. */
const SHORTEST_SUSPECT = 8;

/** Returns a function that hides a service's secrets in what it prints or answers. */
export function createMask({ url = '', headers = {}, body, env = {} }: ServiceKeys, variables: Variables): Mask {
  const lookUp = (name: string): string => variables[name] ?? '';
  const used = listVariables([url, body, env]).filter((name) => !DATABASE_VARIABLE.test(name));
  const known = ['PGPASSWORD', ...listVariables(headers), ...used.filter((name) => SECRET_NAME.test(name))];
  const named = Object.entries({ ...variables, ...env, ...headers })
    .filter(([name]) => SECRET_NAME.test(name))
    .map(([, value = '']) => expandVariables(String(value), lookUp));
  // A service may print a token without its "Bearer".
  const tokens = [...known.map(lookUp), ...named].flatMap((value) => value.split(/\n|^\w+ /));
  const suspects = [...used.map(lookUp), ...tokens].filter((value) => value.length >= SHORTEST_SUSPECT);
  const login = expandVariables(/^\w+:\/\/([^/]+:[^/]*)@/.exec(url)?.[1] ?? '', lookUp);
  const secrets = [...known.map(lookUp), ...suspects, login, Buffer.from(login).toString('base64')];
  const forms = secrets.flatMap(listEncodings).filter(Boolean);
  const longestFirst = [...new Set(forms)].sort((a, b) => b.length - a.length);
  return (text) =>
    escapeReordering(maskPrinted(longestFirst.reduce((masked, secret) => masked.replaceAll(secret, '***'), text)));
}

function listEncodings(value: string): string[] {
  const secret = value.trim();
  const json = JSON.stringify(secret).slice(1, -1);
  return [secret, encodeURIComponent(secret), json, json.replaceAll('/', '\\/'), secret.replaceAll('&', '&amp;')];
}
