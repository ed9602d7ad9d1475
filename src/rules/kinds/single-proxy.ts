import { programTitle } from '../../cluster/components/process-models.js';
import { describeHost, toFix } from '../../deployment/hop.js';
import type { Found, Problem, Subject } from '../rule.js';
import { wayRule } from './way.js';

export const SINGLE_PROXY = 'single-proxy';

const OF_WAY = wayRule(SINGLE_PROXY);

/** The only proxy misses the RTO when it dies, unless something starts it again in time. Nothing does on a dead host. */
export const singleProxy: Problem = {
  name: SINGLE_PROXY,
  warn: (subject) =>
    [OF_WAY.warn?.(subject) ?? []]
      .flat()
      .flatMap((found) => [...warnOfSharedHost(found, subject), weighRestart(found, subject)]),
};

type SingleProxy = NonNullable<Subject['configuration']['singleProxies']>[number];

function findProxy({ cause }: Found, { configuration: { singleProxies = [] } }: Subject): SingleProxy | undefined {
  return singleProxies.find(({ program }) => program === (cause?.of === 'line' ? cause.program : 'haproxy'));
}

/** On the host of a node that can lead, the only proxy dies with that leader. */
function warnOfSharedHost(found: Found, subject: Subject): Found[] {
  const { configuration, files } = subject;
  const proxy = findProxy(found, subject);
  const node = configuration.nodes.find(({ name, tags }) => !tags.nofailover && proxy?.nodes?.includes(name));
  if (!proxy || !node || !files) return [];
  const [title, host] = [programTitle(proxy.program), describeHost(files, node.name)];
  const symptom = { when: ['host-lost'], unless: ['standby-gone'] } as const;
  return [
    {
      of: `the host of ${title}`,
      title: `The only ${title} dies with a database node`,
      severity: 'no-failover',
      text: `the only ${title} runs on ${host}: writes stay down while that host is dead`,
      cause: found.cause,
      symptoms: [
        { harm: 'outage', ...symptom, lastsUntilHeal: true },
        ...(['hang', 'unanswered', 'read-outage'] as const).map((harm) => ({ harm, ...symptom })),
      ],
      rulesOut: 'rto',
      rulesOutIn: symptom.when,
      rulesOutUnless: symptom.unless,
      fix: toFix(`run a second ${title} on another host, behind a virtual IP or in the applications' list of hosts`),
    },
  ];
}

function weighRestart(found: Found, subject: Subject): Found {
  const [proxy, { rtoMs }] = [findProxy(found, subject), subject.objectives];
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
