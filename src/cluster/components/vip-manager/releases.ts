import type { Suite } from '../../../infra/images/packages.js';
import { isSince } from '../patroni/versions.js';

/** Debian's package `vip-manager2`, which speaks etcd's API 3. Its package `vip-manager` is 1.0.2, with API 2. */
const SECOND_IN: Readonly<Record<Suite, string | undefined>> = {
  bullseye: undefined,
  bookworm: '2.1.0',
  trixie: '3.0.0',
  forky: '3.0.0',
};

export const FIRST_RELEASE = '1.0.2';

/** Only the first release of Debian's knows Consul. */
export function needsFirstRelease({ version, dcsType }: { version?: string | undefined; dcsType: string }): boolean {
  return dcsType === 'consul' || (version !== undefined && !isSince(version, '2'));
}

/** The release that a twin of that suite runs in place of the user's; undefined where it has none that fits. */
export function twinRelease(wanted: Parameters<typeof needsFirstRelease>[0], suite: Suite): string | undefined {
  if (needsFirstRelease(wanted)) return FIRST_RELEASE;
  const own = SECOND_IN[suite];
  return own !== undefined && (wanted.dcsType !== 'patroni' || isSince(own, '3')) ? own : undefined;
}
