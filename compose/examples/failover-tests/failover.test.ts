import { defineScenario } from 'patroni-chaos';
import { scenarioTest } from 'patroni-chaos/vitest';

// A built-in scenario, on the cluster of stack.yaml.
scenarioTest('switchover', { stack: 'stack.yaml' });

// A scenario with a bound of our own.
const leaderDies = defineScenario({
  name: 'leader-dies',
  steps: [{ fault: 'kill', target: 'leader', hold: 'until-failover' }, { heal: 'all' }],
  expect: { leader: 'changes', writeOutage: '< 30s', lostWrites: 0 },
});
scenarioTest(leaderDies, { stack: 'stack.yaml' });
