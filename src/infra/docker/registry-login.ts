import { execa } from 'execa';
import { z } from 'zod';
import { timeout } from '../../core/timeouts.js';
import { readDockerConfig } from './endpoint.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** A login as the engine's API takes it. */
export type RegistryLogin = { serveraddress: string } & (
  | { username: string; password: string }
  | { identitytoken: string }
);

const configSchema = z.object({
  credsStore: z.string().optional(),
  credHelpers: z.record(z.string(), z.string()).optional(),
  auths: z
    .record(z.string(), z.object({ auth: z.string().optional(), identitytoken: z.string().optional() }))
    .optional(),
});
const answerSchema = z.object({ Username: z.string(), Secret: z.string() });

/**
 * Returns what `docker login` has stored for a registry. The engine knows no logins: its client sends one with each
 * pull. Undefined if there is none, or it cannot be read.
 */
export async function findRegistryLogin(
  serveraddress: string,
  env: Environment = process.env,
): Promise<RegistryLogin | undefined> {
  const { credsStore, credHelpers, auths } = configSchema.safeParse(readDockerConfig(env)).data ?? {};
  const helper = credHelpers?.[serveraddress] ?? credsStore;
  if (helper) return askHelper(helper, serveraddress, env).catch(() => undefined);
  const { auth, identitytoken } = auths?.[serveraddress] ?? {};
  if (identitytoken) return { serveraddress, identitytoken };
  if (!auth) return undefined;
  const [username = '', ...rest] = Buffer.from(auth, 'base64').toString().split(':');
  return { serveraddress, username, password: rest.join(':') };
}

/** The protocol of docker/docker-credential-helpers. */
async function askHelper(helper: string, serveraddress: string, env: Environment): Promise<RegistryLogin> {
  const options = { input: serveraddress, env, timeout: timeout('answer') };
  const { stdout } = await execa(`docker-credential-${helper}`, ['get'], options);
  const { Username: username, Secret: secret } = answerSchema.parse(JSON.parse(stdout));
  return username === '<token>'
    ? { serveraddress, identitytoken: secret }
    : { serveraddress, username, password: secret };
}
