import { plural } from '../../core/units.js';
import type { Judged } from '../findings/verdict.js';
import type { DrillOutcome, EarlyStop } from '../result.js';

/** For the headline: "db1 is still down." Empty if every member leads or streams. */
export function describeMembersDown({ membersDown = [] }: EarlyStop = {}): string[] {
  return membersDown.map(({ name, isRunning }) => `${name} ${isRunning ? 'does not replicate' : 'is still down'}.`);
}

/** Says where a game day has stopped, and what to do about the members that are down. */
export function describeStop(stop: EarlyStop, { drills }: Pick<Judged, 'drills'>): string {
  const { drill, isInterrupted, wasUnderWay } = stop;
  const left = drills.filter(({ name, state }) => state === 'not-run' && !(wasUnderWay && name === drill));
  const how = isInterrupted ? 'Interrupted' : 'Stopped early';
  const where = drill === undefined ? '' : ` ${wasUnderWay ? 'during' : 'after'} ${drill}`;
  const sentences = [
    `${how}${where}${wasUnderWay ? ', whose outage and lost writes were not judged in full' : ''}.`,
    left.length > 0 && `${plural(left.length, 'drill')} did not run.`,
    stop.hasFaultLeft && 'A fault could not be undone: run `patroni-chaos heal`.',
    describeNextStep(stop),
  ];
  return sentences.filter(Boolean).join(' ');
}

function describeNextStep({ membersDown = [], remedy, wasUnderWay }: EarlyStop): string | undefined {
  if (membersDown.length === 0) return undefined;
  const names = membersDown.map(({ name }) => name).join(', ');
  if (remedy !== undefined) return `For ${names}: ${remedy}`;
  // The run has not waited for a rejoin, which can take minutes.
  if (wasUnderWay)
    return `${names} may still rejoin without help: wait until \`patronictl list\` shows every replica streaming, or else read Patroni's log there.`;
  return `Read the logs of ${names} in the drill's report, and resume once \`patronictl list\` shows every replica streaming.`;
}

/** Undefined unless a drill with a finding has passed after `--resume`. Without a full stop. */
export function describeRepeat({ name, state, runs = [] }: DrillOutcome): string | undefined {
  if (state !== 'harm' || runs.at(-1)?.verdict !== 'pass') return undefined;
  return `${name} passed when it was repeated, but the finding of its earlier run stands`;
}
