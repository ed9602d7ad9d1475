import { passedBy } from '../../components/haproxy/health-check.js';
import { setProxy } from '../edit.js';
import type { Rule } from '../rule.js';

/** One segment of WAL. */
export const LAG_LIMIT_MB = 16;

export const noLagLimit: Rule = ({ configuration: { proxy }, promises }) => {
  if (!proxy || promises.readLagBytes !== Number.POSITIVE_INFINITY) return [];
  const [method, uri = ''] = proxy.roCheck.split(' ');
  const query = uri.split(/[?&]/).filter((part, index) => index > 0 && !part.startsWith('lag='));
  const own = /^\/(replica|read-only|async|asynchronous)(?=\?|$)/.exec(uri)?.[0];
  const path = own ?? (passedBy(proxy.roCheck) === 'all' ? '/read-only' : '/replica');
  return [
    {
      about: 'no-lag-limit',
      text: `the port for reads checks ${proxy.roCheck}, without a limit of lag: a replica that falls behind keeps its readers`,
      symptoms: [{ harm: 'stale-reads', drills: ['replica-lags'] }],
      fix: {
        edits: [
          setProxy('read', 'check', `${method} ${path}?${[...query, `lag=${LAG_LIMIT_MB}MB`].join('&')}`),
          ...(proxy.onMarkedDown === '' ? [setProxy('read', 'on-marked-down', 'shutdown-sessions')] : []),
        ],
        preconditions: ['The replicas usually lag by less than the limit.'],
        cost: `A burst of more than ${LAG_LIMIT_MB} MB of WAL can take all replicas out at once. Choose a limit above your usual lag.`,
      },
    },
  ];
};
