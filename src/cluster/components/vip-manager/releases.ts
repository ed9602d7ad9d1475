import type { Suite } from '../../../core/packages.js';
import { DCS_MODELS } from '../dcs-models.js';
import { isSince } from '../patroni/versions.js';

/** Debian's package `vip-manager2`, which speaks etcd's API 3. Its package `vip-manager` is 1.0.2, with API 2; forky has none. */
const SECOND_IN: Readonly<Record<Suite, string | undefined>> = {
  bullseye: undefined,
  bookworm: undefined,
  trixie: '3.0.0',
  forky: '5.0.0',
};

export const FIRST_RELEASE = '1.0.2';

/** Whether it asks an agent of the DCS on its own host, as with Consul. */
export function asksAgent(dcsType: string): boolean {
  return Object.values(DCS_MODELS).some(({ sections }) => sections[dcsType]?.namesAgent);
}

/** Only the first release of Debian's knows Consul. */
export function needsFirstRelease({ version, dcsType }: { version?: string | undefined; dcsType: string }): boolean {
  return asksAgent(dcsType) || (version !== undefined && !isSince(version, '2'));
}

/** The release that a twin of that suite runs in place of the user's; undefined where it has none that fits. */
export function twinRelease(wanted: Parameters<typeof needsFirstRelease>[0], suite: Suite): string | undefined {
  if (!needsFirstRelease(wanted)) return SECOND_IN[suite];
  return suite === 'forky' && !asksAgent(wanted.dcsType) ? undefined : FIRST_RELEASE;
}
