import { programTitle } from '../../cluster/components/process-models.js';
import { toFix } from '../../deployment/hop.js';
import type { Found, Problem, Subject } from '../rule.js';
import { wayRule } from './way.js';

export const SINGLE_PROXY = 'single-proxy';

const OF_WAY = wayRule(SINGLE_PROXY);

/** The only proxy misses the RTO when it dies, unless something starts it again in time. */
export const singleProxy: Problem = {
  name: SINGLE_PROXY,
  warn: (subject) => [OF_WAY.warn?.(subject) ?? []].flat().map((found) => weighRestart(found, subject)),
};

function weighRestart(found: Found, { configuration: { singleProxies = [] }, objectives: { rtoMs } }: Subject): Found {
  const { cause } = found;
  const proxy = singleProxies.find(({ program }) => program === (cause?.of === 'line' ? cause.program : 'haproxy'));
  if (!proxy || rtoMs === undefined || (proxy.downMs ?? Infinity) <= rtoMs) return found;
  const title = programTitle(proxy.program);
  const restart = `give ${title} a systemd unit with \`Restart=on-failure\` and a short \`RestartSec\`, or \`restart: always\` in Compose, and put that file beside the others`;
  const ruling = {
    ...found,
    rulesOut: 'rto',
    rulesOutIn: ['proxy-lost'],
    symptoms: [{ harm: 'outage', when: ['proxy-lost'], isExpected: true }],
    fix: toFix(restart),
  } as const;
  if (proxy.downMs !== undefined)
    return { ...ruling, isGuess: false, text: `${found.text}, and nothing starts it again within your RTO` };
  const restsOn = {
    subject: `the restart of ${title}`,
    assumed: 'nothing restarts it, and no second one runs',
    option: `--accept ${SINGLE_PROXY}=REASON`,
  };
  const question = `Is this your only ${title}? Your files show no second one, and nothing that restarts it after a crash.`;
  return { ...ruling, restsOn, actedOut: { question, denial: 'applications also use a second proxy' } };
}
