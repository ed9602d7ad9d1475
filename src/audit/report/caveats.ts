import { plural } from '../../core/units.js';
import { cancelledIn, observationsOf } from '../findings/outcomes.js';
import { allDrills } from '../result.js';
import type { UntestedPart } from '../../rules/weigh/standard.js';
import type { Judged } from '../findings/verdict.js';
import { describeRepeat, describeStop } from './early-stop.js';
import { describeFiles } from './files.js';

/** What qualifies the headline, in sentences that stand below it. Empty if nothing does. */
export function describeCaveats(judged: Judged): string {
  const { state, record, untestedParts = [], unmatchedAcceptances: unmatched = [] } = judged;
  const { count, lost, unknown } = cancelledIn(allDrills(judged));
  const fate = `${lost} of them lost${unknown > 0 ? `, and ${unknown} may be` : ''}`;
  const busy = allDrills(judged).filter(({ measures }) => measures.some(({ isMachineBusy }) => isMachineBusy));
  const sentences = [
    ...(state === 'static' ? describeCoverage(judged) : []),
    ...(record ? judged.drills.map(describeRepeat) : []),
    describeWay(judged),
    busy.length > 0 &&
      `${plural(busy.length, 'drill')} ran on a busy machine, which can lengthen outages and add short ones`,
    count > 0 && `${plural(count, 'commit')} returned without a standby after a cancel, ${fate}`,
    ...new Set(untestedParts.map(describeAccepted)),
    unmatched.length > 0 && `Accepted, but not found: ${unmatched.join(', ')}`,
    state === 'incomplete' && !record?.stop && `The ${record ? 'drills have' : 'audit has'} not ended`,
  ];
  const stop = record?.stop ? [describeStop(record.stop, judged)] : [];
  return [...sentences.flatMap((text) => (text ? `${text}.` : [])), ...stop].join(' ');
}

function describeAccepted({ name, kind, accepted, changesSettings }: UntestedPart): string | undefined {
  if (accepted === undefined) return undefined;
  const meaning =
    kind === 'assumed'
      ? 'as it was assumed'
      : `and taken to do nothing${changesSettings ? ', although it changes settings' : ''}`;
  return `Accepted without a test, ${meaning}: ${name} (${accepted})`;
}

/** An audit that found nothing says what it has looked at. */
function describeCoverage(judged: Judged): (string | undefined)[] {
  if (judged.warnings.some(({ accepted }) => accepted === undefined)) return ['No drill has run'];
  const { taken, left } = describeFiles(judged);
  return [`Judged: ${taken}`, left];
}

const WAYS = { hosts: 'clients that list all nodes', haproxy: "clients of an HAProxy like the twin's" } as const;

/** Where no proxy or address was given, an outage is that of the way which the load took instead. */
function describeWay(judged: Judged): string | undefined {
  const { assumedWay, objectives } = judged;
  if (!assumedWay || !observationsOf(allDrills(judged)).some(({ kind }) => kind === 'outage')) return undefined;
  const isMet = objectives.some(({ name, state }) => name === 'rto' && state === 'met');
  return `No proxy was given, so ${isMet ? 'the RTO holds for' : 'the outages are those of'} ${WAYS[assumedWay]}`;
}
