import { isSince } from '../../patroni/versions.js';
import { STRICT_RELEASE } from '../config-file.js';
import { asksAgent, FIRST_RELEASE, twinRelease } from '../releases.js';
import type { Change } from '../../../topology/changes.js';
import type { Suite } from '../../../../infra/images/packages.js';

/** Where the twin's vip-manager behaves otherwise than the user's. Source: checker/ of 1.0.2, 3.0.0 and 5.0.0. */

export interface ReleaseFacts {
  /** The user's release, if it is known. */
  stated: string | undefined;
  dcsType: string;
  /** The name of Patroni's section for the DCS. */
  section: string | undefined;
  suite: Suite;
  hasProxy: boolean;
  hasFailsafe: boolean;
}

/** `version` is for the stack. Where `isRunnable` is false, the twin goes without the program. */
export function compareReleases(facts: ReleaseFacts): {
  version: string | undefined;
  isRunnable: boolean;
  changes: Change[];
} {
  const { stated, dcsType, section, suite, hasProxy, hasFailsafe } = facts;
  const isOnApi2 = stated === undefined && section === dcsType && !asksAgent(dcsType) && !section.endsWith('3');
  const version = isOnApi2 ? FIRST_RELEASE : stated;
  const own = twinRelease({ version, dcsType }, suite);
  const [at, was] =
    stated === undefined ? ['not known', 'the release of vip-manager'] : ['--running', `vip-manager ${stated}`];
  const saying = (why: string, decides = false) => ({
    version,
    isRunnable: !why.startsWith('left out'),
    changes: [{ at, was, why, ...(decides && { replaces: 'way' as const }) }],
  });
  // The one for Consul is only in the nodes' image, which is not that of an HAProxy.
  if (own === undefined || (asksAgent(dcsType) && (hasProxy || section === undefined)))
    return saying('left out: the twin has no release of it for this DCS and these versions', true);
  if (isOnApi2)
    return saying("assumed: 1.x, since later ones do not see Patroni's keys in etcd's API 2; --running names yours");
  const asksPatroni = dcsType === 'patroni';
  const loss = asksPatroni ? 'Patroni does not answer' : 'the DCS has no leader';
  // Release 1 gives it up at each error, as 5 does.
  const dropsIn = (release: string): boolean =>
    isSince(release, STRICT_RELEASE) || (!isSince(release, '2') && !asksAgent(dcsType));
  const keeps = (release: string): string => `${dropsIn(release) ? 'gives up' : 'keeps'} the address while ${loss}`;
  const later = asksPatroni
    ? ''
    : `; ${STRICT_RELEASE} gives it up, which defeats failsafe_mode unless dcs-type is patroni`;
  if (stated === undefined) return saying(`assumed: as ${own}, which ${keeps(own)}${later}; --running names yours`);
  if (dropsIn(stated) !== dropsIn(own))
    return saying(`changed: the twin has ${own}, which ${keeps(own)}, and yours does not`, asksPatroni || hasFailsafe);
  return stated === own ? { version, isRunnable: true, changes: [] } : saying(`changed: the twin has ${own}`);
}
