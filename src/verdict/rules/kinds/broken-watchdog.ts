import type { Rule } from '../rule.js';

export const brokenWatchdog: Rule = ({ live }) =>
  (live?.cluster.members ?? [])
    .filter(({ watchdogFailed }) => watchdogFailed)
    .map(({ name }) => ({
      about: `watchdog ${name}`,
      severity: 'no-failover',
      text: `the watchdog of ${name} does not work: Patroni will not let it lead`,
    }));
