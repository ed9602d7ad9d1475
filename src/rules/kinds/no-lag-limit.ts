import { LAG_PATH } from '../../verdict/hazards/promises.js';
import { setCheck, setProxy } from '../../cluster/source/edit.js';
import { requirement } from '../../deployment/fix.js';
import { NO_HTTP_CHECK, passedBy } from '../../cluster/components/haproxy/health-check.js';
import { rule } from '../rule.js';
import { checkAtRest, requireRestAccess } from './proxy-servers.js';
import { shutdownSessionsCaveats } from './frozen-connections.js';

/** One segment of WAL. */
export const LAG_LIMIT_MB = 16;

export const noLagLimit = rule('no-lag-limit', ({ configuration, promises, files }) => {
  const { proxy } = configuration;
  if (!proxy || promises.readLagBytes !== Number.POSITIVE_INFINITY) return undefined;
  const [method, uri = ''] = proxy.roCheck.split(' ');
  const query = uri.split(/[?&]/).filter((part, index) => index > 0 && !part.startsWith('lag='));
  // The path decides which replicas get readers: those of /sync must not move to others.
  const own = proxy.roCheck.includes(' expect ') ? undefined : LAG_PATH.exec(uri)?.[0];
  const path = own ?? (passedBy(proxy.roCheck) === 'all' ? '/read-only' : '/replica');
  const port = files?.ports.find(({ use }) => use === 'read');
  // Such a port is the way to that one node, whatever it lags.
  if (port?.side !== undefined && port.servers.length === 1) return undefined;
  // So is one to the synchronous standby, which has received every commit.
  if (port?.side !== undefined && / \/(sync|quorum)/.test(port.check)) return undefined;
  const keepsSessions = (port?.valuesOf('on-marked-down') ?? [proxy.onMarkedDown]).some((value) => !value);
  const flaw =
    proxy.roCheck === NO_HTTP_CHECK
      ? 'does not ask Patroni, and so has no limit of lag'
      : `checks ${proxy.roCheck}, without a limit of lag`;
  return {
    title: 'A replica that falls behind keeps its readers',
    severity: 'advice',
    text: `the ${port?.label ?? 'port for reads'} ${flaw}: a replica that falls behind keeps its readers`,
    symptoms: [{ harm: 'stale-reads', when: ['replica-behind'] }],
    fix: {
      edits: [
        setCheck('read', proxy.roCheck, `${path}?${[...query, `lag=${LAG_LIMIT_MB}MB`].join('&')}`, port?.isSent),
        ...(files && port && method === 'TCP' ? checkAtRest(files, port) : []),
        ...(keepsSessions ? [setProxy('read', 'on-marked-down', 'shutdown-sessions')] : []),
      ],
      preconditions: [
        requirement(
          `The replicas lag by less than ${LAG_LIMIT_MB} MB at your busiest time. If not, choose a higher limit.`,
        ),
        ...(port && method === 'TCP' ? [requireRestAccess(port)] : []),
        ...(keepsSessions ? shutdownSessionsCaveats(configuration) : []),
      ],
      isTrade: true,
      cost: `A burst of more than ${LAG_LIMIT_MB} MB of WAL can take all replicas out at once, and end their sessions.`,
    },
  };
});
