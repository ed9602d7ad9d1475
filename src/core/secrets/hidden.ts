import { createHmac, randomBytes } from 'node:crypto';

/** Stands for a text that may be a secret. */
export const HIDDEN = '[hidden]';

/** It is never stored, so a digest does not help to guess a password. */
const DIGEST_KEY = randomBytes(16);

/** Returns a stand-in that tells whether two secrets are equal. It compares only within one process. */
export function digestSecret(secret: string): string {
  return `(hidden ${createHmac('sha256', DIGEST_KEY).update(secret).digest('hex').slice(0, 6)})`;
}
