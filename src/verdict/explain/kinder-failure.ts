import { isDcs } from '../../cluster/components/dcs-models.js';
import { formatList } from '../../core/words.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import { BRIEF_BELOW_MS } from '../../scenario/file/worst-case.js';
import type { Analysis } from '../measure/analysis.js';
import { listHitHosts } from '../measure/events/hit-hosts.js';

/** The user's own scenario or test runs as it is written. An RTO counts its timers at their worst, but not these. */

function isAsWritten({ scenario }: Analysis): boolean {
  return !scenario.isWorstCase && scenario.userOptions?.rtoMs !== undefined;
}

export function describeKinderPlace(analysis: Analysis): string | undefined {
  if (!isAsWritten(analysis)) return undefined;
  const hosts = listHitHosts(analysis).filter(({ nodes }) => nodes.some(({ program }) => program === 'patroni'));
  const spared = hosts.flatMap((host) => host.spared);
  const lostFollower = hosts.some(({ nodes }) => nodes.some(({ program }) => isDcs(program)));
  const lostLeader = hosts.some(({ roles }) => roles.includes('dcsLeader'));
  const lacks = spared.length > 0 ? formatList(spared) : lostFollower && !lostLeader && "the DCS's leader";
  return lacks ? `The worst case, in which the host is lost with ${lacks}. Built-in scenarios try it.` : undefined;
}

export function describeKinderMoment(analysis: Analysis): string | undefined {
  const hasBriefFault = analysis.injections.some(({ step, effective, healing }) => {
    const isHeld = step !== null && traitsOf(step).healable && traitsOf(step).canMoveLeader;
    return isHeld && effective && healing && healing.t - effective.t < BRIEF_BELOW_MS;
  });
  const wasSurvived = hasBriefFault && analysis.failovers.length === 0;
  return isAsWritten(analysis) && wasSurvived
    ? 'The worst moment of a brief fault. Built-in scenarios try it.'
    : undefined;
}
