import type { RunResult } from '../explain/run-result.js';
import type { Section } from './document/model.js';
import { findClock, formatMoment, type Clocked } from './clock.js';
import { describePlacement, describeUntried } from './placement.js';

const TITLE = 'Route of the load';

type Way = Pick<RunResult, 'route' | 'projectOptions' | 'virtualIps' | 'placement'> & Clocked;

/** Where the load went in a user's cluster, which host had each virtual IP when, and the run's placement. */
export function describeWay(result: Way): string[] {
  const { route, projectOptions, virtualIps = [], placement } = result;
  const clock = findClock(result);
  const placed = placement ? [describePlacement(placement), ...describeUntried(placement)] : [];
  if (projectOptions === undefined || !route) return placed;
  const holders = virtualIps.map(({ address, holders: all }) => {
    const spells = all.map(({ node, fromMs, toMs }) => {
      const [from, to] = [
        fromMs === null ? '' : ` from ${formatMoment(fromMs, clock)}`,
        toMs === null ? '' : ` until ${formatMoment(toMs, clock)}`,
      ];
      return `on ${node}${from + to || ' throughout'}`;
    });
    return `The virtual IP ${address} was ${spells.join(', and ')}.`;
  });
  const isThroughProxy = route.write.includes(':');
  return [
    isThroughProxy
      ? `Writes went to ${route.write}, and reads to ${route.read}.`
      : 'The load connected directly to the members.',
    ...holders,
    ...placed,
  ];
}

export function waySection(result: Way): Section {
  return {
    id: 'way',
    title: result.projectOptions === undefined ? 'Placement' : TITLE,
    blocks: { list: describeWay(result) },
  };
}
