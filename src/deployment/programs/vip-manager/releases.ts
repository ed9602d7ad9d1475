import { isSince } from '../../../cluster/components/patroni/versions.js';
import { readVipManager, STRICT_RELEASE } from '../../../cluster/components/vip-manager/config-file.js';
import { asksAgent, FIRST_RELEASE, twinRelease } from '../../../cluster/components/vip-manager/releases.js';
import { STATED_RELEASE } from '../../../cluster/topology/changes.js';
import type { Outcome, VipContext } from '../vip/context.js';
import type { ParsedVipManager } from './parse.js';
import { findDcsSection } from './resolve.js';
import type { Suite } from '../../../core/packages.js';

/** Where the twin's vip-manager behaves otherwise than the user's. Source: checker/ of 1.0.2, 3.0.0 and 5.0.0. */

interface ReleaseFacts {
  /** The user's release, if it is known. */
  stated: string | undefined;
  suite: Suite;
  hasFailsafe: boolean;
}

interface Release {
  /** The user's, as far as it decides how the settings are read. */
  version: string | undefined;
  /** Whether the twin's images have a release that fits. */
  isRunnable: boolean;
}

/** Finds the user's release, and notes how the twin's differs. */
export function chooseRelease(
  { entries }: ParsedVipManager,
  { stated, suite, hasFailsafe }: ReleaseFacts,
  context: VipContext,
): Release {
  const dcsType = readVipManager(entries).dcsType.value;
  const [section] = findDcsSection(context);
  const isOnApi2 = stated === undefined && section === dcsType && !asksAgent(dcsType) && !section.endsWith('3');
  const version = isOnApi2 ? FIRST_RELEASE : stated;
  const own = twinRelease({ version, dcsType }, suite);
  const [at, was] =
    stated === undefined ? ['not known', 'the release of vip-manager'] : [STATED_RELEASE, `vip-manager ${stated}`];
  const differ = (why: string, kind: Outcome['kind']): Release => {
    const typed =
      kind === 'left-out' || kind === 'changed'
        ? ({ affects: 'way', name: 'vip-manager' } as const)
        : { routine: false, ...(stated === undefined && { option: '--running vip-manager=VERSION' }) };
    context.findings.changes.push({ at, was, why, kind, ...typed });
    return { version, isRunnable: kind !== 'left-out' };
  };
  // Only the image of a node that uses Consul has the release for Consul.
  if (own === undefined || (asksAgent(dcsType) && (context.proxy || section !== dcsType)))
    return differ('left out: the twin has no release of it for this DCS and these versions', 'left-out');
  if (isOnApi2) return differ("assumed: 1.x, since later ones do not see Patroni's keys in etcd's v2 API", 'default');
  const asksPatroni = dcsType === 'patroni';
  const loss = asksPatroni ? 'Patroni does not answer' : 'the DCS has no leader';
  // Release 1 gives it up at each error, as 5 does.
  const dropsIn = (release: string): boolean =>
    isSince(release, STRICT_RELEASE) || (!isSince(release, '2') && !asksAgent(dcsType));
  const keeps = (release: string): string => `${dropsIn(release) ? 'gives up' : 'keeps'} the address while ${loss}`;
  const later = asksPatroni
    ? ''
    : `; ${STRICT_RELEASE} gives it up, which defeats failsafe_mode unless dcs-type is patroni`;
  if (stated === undefined) return differ(`assumed: as ${own}, which ${keeps(own)}${later}`, 'equivalent');
  if (dropsIn(stated) !== dropsIn(own))
    return differ(
      `changed: the twin has ${own}, which ${keeps(own)}, and yours does not`,
      asksPatroni || hasFailsafe ? 'changed' : 'equivalent',
    );
  return stated === own ? { version, isRunnable: true } : differ(`changed: the twin has ${own}`, 'equivalent');
}
