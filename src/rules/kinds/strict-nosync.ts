import { leaderOf, tagsOf } from '../cluster-state.js';
import { confirmersOf } from '../confirmers.js';
import { candidatesOf } from '../eligibility.js';
import { rule } from '../rule.js';

export const strictNosync = rule('strict-nosync', ({ live }) => {
  if (!live) return undefined;
  const { cluster } = live;
  const [first] = candidatesOf(cluster);
  if (!cluster.patroni.synchronousModeStrict || !leaderOf(cluster) || first?.obstacle !== null) return undefined;
  const confirmers = confirmersOf(first.member, cluster);
  if (confirmers.length === 0 || confirmers.some((member) => !tagsOf(member).nosync)) return undefined;
  const names = confirmers.map(({ name }) => name).join(', ');
  const text =
    `synchronous_mode_strict: after a failover only ${names} (nosync) could confirm commits. Releases up to 4.1 let ` +
    'it; Patroni 5 takes no writes until the old leader is back';
  return {
    title: 'After a failover, only nosync nodes could confirm',
    severity: 'advice',
    text,
    whyNoFix: 'Nothing needs to change before that upgrade.',
  };
});
