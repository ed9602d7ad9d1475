import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import type { Stack } from '../../deployment/input/input.js';
import { FORMER_NAMES, upgradeName } from '../../scenario/file/former-names.js';
import { upgradeStack } from '../../scenario/file/upgrade.js';

/** Up to 0.16.0, the runs of a failure were stored under its former names. */
export function listFormerKeys(key: string): string[] {
  return [...FORMER_NAMES].flatMap(([was, now]) => (now === key ? was : []));
}

/** Gives the drills of a stored result the names of their scenarios. */
export function upgradeDrillNames(key: string, value: unknown): unknown {
  const isName = key === 'name' || key === 'drill' || /^\d+$/.test(key);
  return isName && typeof value === 'string' ? upgradeName(value) : value;
}

/** Twins of earlier releases did not have to ask for HAProxy's bug. The notes on the import change no twin. */
export function comparable(text: string): object {
  const { programs, settings, ...stack } = upgradeStack(parse(withRateOfToday(text))) as Stack;
  const isUsual = !programs || isDeepStrictEqual(programs, parse('[{ program: haproxy, host: proxy1 }]'));
  return { ...stack, changes: [], settings: { haproxyWorkaround: false, ...settings }, ...(!isUsual && { programs }) };
}

/** An earlier `import` spelt this rate otherwise. */
function withRateOfToday(stack: string): string {
  return stack.replace(/(basebackupMaxRate: \d+[kM])$/m, '$1B/s');
}

/** Without the timers of etcd, which a game day knows only if it could read the files, and earlier ones never did. */
export function settingsIn(stack: string): object {
  return { ...(parse(stack) as Stack).settings, etcdElectionMs: undefined, etcdHeartbeatMs: undefined };
}
