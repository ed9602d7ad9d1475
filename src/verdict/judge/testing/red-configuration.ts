import type { FilesSay } from '../../../scenario/file/files-say.js';
import { leaderKill, scenario } from './cases.js';
import type { RedCase } from './red-cases.js';

const WARNING = {
  rule: 'asynchronous',
  at: 'patroni.yml:9',
  lines: ['patroni.yml:9'],
  text: 'replication is asynchronous',
  remedy: 'Mend it.',
};
const DOUBT = {
  reason: 'Not tested: pre_promote.',
  step: 'Accept it.',
  questions: [{ text: 'Not tested: pre_promote. Accept it.' }],
  mayCause: [],
};

const asking = (filesSay: Partial<FilesSay>) =>
  scenario({ userOptions: { rtoMs: 25_000, rpoMs: 0 }, filesSay: { warnings: [], doubts: [], ...filesSay } });

export const CONFIGURATION: RedCase[] = [
  {
    what: 'a setting that rules a limit out',
    scenario: asking({ warnings: [{ ...WARNING, rulesOut: 'rpo', symptoms: [] }] }),
    history: () => leaderKill(),
    verdict: 'fail',
    reason: /^See patroni.yml:9: replication is asynchronous\./,
  },
  {
    what: 'a part that the twin leaves out',
    scenario: asking({ doubts: [{ ...DOUBT, affects: ['rto'] }] }),
    history: () => leaderKill(),
    verdict: 'inconclusive',
    reason: /Not tested: pre_promote\. Accept it\./,
  },
  {
    what: 'assumed timers that can add more than the limit has left',
    scenario: asking({ doubts: [{ ...DOUBT, affects: ['rto'], addsMs: 5000 }] }),
    history: () => leaderKill(),
    verdict: 'inconclusive',
  },
  {
    what: 'a script that copies a node, in a run without pg_rewind',
    scenario: asking({ doubts: [{ ...DOUBT, affects: ['integrity'], unlessRewound: true }] }),
    history: () => leaderKill().without((event) => event.kind === 'log' && event.tag.startsWith('rewind')),
    verdict: 'inconclusive',
  },
  {
    what: 'a predicted outage that did not come',
    scenario: asking({ warnings: [{ ...WARNING, isForecast: true, symptoms: [] }] }),
    history: () => leaderKill(),
    verdict: 'inconclusive',
  },
];
