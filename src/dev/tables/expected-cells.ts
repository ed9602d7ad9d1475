import { parse } from 'yaml';

const OUTAGES: Readonly<Record<string, string>> = { predicted: 'as the timers predict', any: 'no limit' };
const SYMPTOMS = { lostWrites: 'lost writes', staleWrites: 'stale writes', misroutes: 'write sessions on replicas' };
/** A bound that excludes zero. */
const AT_LEAST_ONE = /^(> \d|>= [1-9])/;

/** The cells "write outage", "leader" and "then" of a scenario that has no run, from the text of its file. */
export function describeExpected(text: string): string[] {
  const { expect } = parse(text) as { expect: Record<string, unknown> };
  const outage = String(expect['writeOutage']);
  const symptoms = Object.entries(SYMPTOMS).filter(([key]) => AT_LEAST_ONE.test(String(expect[key])));
  return [
    `expected: ${OUTAGES[outage] ?? outage}`,
    String(expect['leader']),
    symptoms.map(([, symptom]) => symptom).join(', '),
  ];
}
