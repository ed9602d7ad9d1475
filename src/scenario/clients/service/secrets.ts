import { rememberEnvironment, rememberVariable } from '../../../core/secrets/commands.js';
import { rememberSecret } from '../../../core/secrets/mask.js';
import type { ServiceKeys } from './schema.js';
import { expandVariables, listVariables } from './template.js';
import { listUsersVariables, type Variables } from './variables.js';

/** Remembers the variables of this machine that a service may repeat in what it prints or answers. */
export function rememberServiceSecrets(service: ServiceKeys, variables: Variables): void {
  const lookUp = (name: string): string => variables[name] ?? '';
  rememberEnvironment(variables);
  for (const name of listUsersVariables(service)) rememberVariable(name, lookUp(name));
  for (const name of listVariables(service.headers)) rememberSecret(lookUp(name));
  const login = expandVariables(/^\w+:\/\/([^/]+:[^/]*)@/.exec(service.url ?? '')?.[1] ?? '', lookUp);
  [login.replace(/^[^:]*:/, ''), Buffer.from(login).toString('base64')].forEach(rememberSecret);
}
