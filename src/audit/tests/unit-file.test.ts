import { expect, it } from 'vitest';
import { planAudit } from '../plan/plan.js';
import { readWay, WAYS } from '../../rules/testing/ways.js';

const UNIT = '[Service]\nExecStart=/usr/bin/patroni /etc/patroni.yml\nKillMode=process\nRestart=no\n';

it.each([
  ['mode: automatic, safety_margin: -1', '--watchdog present|absent'],
  // With the default margin, a device would fire too late anyway.
  ['mode: automatic', undefined],
  ["mode: 'off'", undefined],
])('with the watchdog %s, two primaries after a crash of Patroni need the option %s', async (watchdog, option) => {
  const input = await readWay(WAYS.nodes, [
    ['db', /$/, `watchdog: { ${watchdog} }\n`],
    ['db.service', '', UNIT],
  ]);
  const warning = (await planAudit(input, {})).warnings.find(({ about }) => about === 'unit-no-restart');
  expect([warning?.rulesOut, warning?.restsOn?.option]).toEqual(['one-primary', option]);
});
