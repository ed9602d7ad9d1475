import { expect, it } from 'vitest';
import type { Scenario } from '../../scenario/file/schema.js';
import { judge } from './judge.js';
import { AT, FROZEN_SCENARIO, frozenLeader, leaderKill, replicasOnReadWrite, scenario } from './testing/cases.js';
import type { HistoryBuilder } from './testing/history.js';
import { askWorstCase, timeOutage } from './testing/timed-outage.js';

const OUTAGE = { from: AT.killed, to: AT.drain };
const tooSlow = () => leaderKill({ config: { patroni: { ttlMs: 12_000 } } });
const abort = (code: 'BASELINE_NOT_REACHED' | 'NOT_POSSIBLE_HERE', message: string) =>
  leaderKill().add({ kind: 'aborted', t: AT.firstAck, unc: 0, src: 'runner', reason: 'inconclusive', code, message });

/** Results that the stored texts of the ordinary clusters do not show. Other tests assert their fields. */
const RUNS: Record<string, [Scenario, HistoryBuilder]> = {
  'a pass': [scenario(), leaderKill()],
  'a limit that only the worst case misses': [askWorstCase(36_000), timeOutage()],
  'lost writes and a missed limit': [scenario({}, { writeOutage: '< 15s' }), leaderKill({ lost: 37 })],
  'a leader that was not fenced': [FROZEN_SCENARIO, frozenLeader()],
  'writers on replicas': [
    scenario({ steps: [] }, { leader: 'stays', writeOutage: 'any', timeline: 'same' }),
    replicasOnReadWrite(),
  ],
  'a miss on a busy machine': [scenario(), tooSlow().machine(OUTAGE)],
  'a miss under an unknown load': [
    scenario(),
    tooSlow().machine(OUTAGE, { idleShare: 0.8, cpuStalledShare: 0.1, engine: null }),
  ],
  'a machine that gave up': [scenario(), abort('BASELINE_NOT_REACHED', 'this machine could not keep up')],
  'a host that was lost': [scenario(), abort('NOT_POSSIBLE_HERE', 'db1 was unreachable for too long')],
  'a harness that was killed': [scenario(), leaderKill().without(({ t }) => t >= 20_000)],
};

it('words its results as in the stored text', async () => {
  const texts = Object.entries(RUNS).map(([title, [asked, builder]]) => {
    const { verdict, headline, details, cause } = judge(asked, builder.events());
    const parts = Object.entries({ headline, details, cause });
    return [`# ${title}: ${verdict}`, ...parts.flatMap(([name, text]) => (text ? `${name}: ${text}` : []))].join('\n');
  });
  await expect(`${texts.join('\n\n')}\n`).toMatchFileSnapshot('wording.txt');
});
