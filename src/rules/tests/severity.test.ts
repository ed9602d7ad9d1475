import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Severity } from '../../deployment/fix.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput } from '../../deployment/input/input.js';
import { above, all, drop, replace, writeCluster, type Change } from '../testing/sample.js';

const ASYNCHRONOUS = drop('synchronous_mode');
const NO_WATCHDOG = replace(/mode: required/g, "mode: 'off'");

it.each<[string, string, Severity, Change]>([
  ['no-watchdog', 'off in asynchronous mode', 'data-loss', all(ASYNCHRONOUS, NO_WATCHDOG)],
  ['no-watchdog', 'off in synchronous mode', 'advice', NO_WATCHDOG],
  ['no-watchdog', "Patroni's default", 'advice', all(ASYNCHRONOUS, replace(/mode: required/g, 'mode: automatic'))],
  [
    'late-watchdog',
    "Patroni's default margin",
    'advice',
    all(ASYNCHRONOUS, drop('safety_margin'), replace(/ttl: 20\n( *)loop_wait: \d+/g, 'ttl: 30\n$1loop_wait: 10')),
  ],
  ['ignored-settings', 'synchronous_mode', 'data-loss', all(ASYNCHRONOUS, above('data_dir', 'synchronous_mode: true'))],
  ['ignored-settings', 'a timer', 'outage', above('data_dir', 'ttl: 25')],
  ['ignored-settings', 'a parameter', 'advice', above('max_connections', "max_worker_processes: ''")],
  ['misread-value', 'synchronous_mode', 'data-loss', replace(/synchronous_mode: true/g, 'synchronous_mode: ture')],
])('%s with %s is %s', async (name, _case, severity, change) => {
  const input = await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'severity-')), { change }));
  expect((await warningsOf(input, {})).find(({ about }) => about === name)?.severity).toBe(severity);
});
