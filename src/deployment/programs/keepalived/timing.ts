import type { Track } from '../../../cluster/components/keepalived/config-file.js';
import { predictMasterDownMs } from '../../../cluster/components/keepalived/master-down.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import type { ClientPath } from '../../../cluster/topology/programs/way.js';
import { needsLeader } from '../../hop.js';
import { holdsAddress, listRouters, tracksOf, type Router } from './vrrp.js';
import type { Instance } from '../../deployment.js';
import type { SettingOverrides } from '../../../cluster/components/settings.js';
import { toSetting } from '../vip/context.js';
import type { KeepalivedConfig } from './load.js';
import type { AddressTimes } from '../../../verdict/hazards/promises.js';

/** Hosts with the same timers differ a little, by their priorities. */
const ALIKE_SHARE = 0.9;

/** Undefined without keepalived. vip-manager follows the key, which comes before the promotion. */
export function predictAddressTimes(
  keepalived: readonly Instance<KeepalivedConfig>[],
  way: ClientPath,
): AddressTimes | undefined {
  const all = listRouters(keepalived).map(timesOf);
  const longestMs = (one: AddressTimes): number => Math.max(one.followMs, one.leaveMs);
  const [slowest] = all.toSorted((a, b) => longestMs(b) - longestMs(a));
  if (!slowest) return undefined;
  const most = (key: 'followMs' | 'leaveMs'): number => Math.max(...all.map((one) => one[key]));
  const alike = all.filter((one) => one !== slowest && longestMs(one) >= ALIKE_SHARE * longestMs(slowest));
  return {
    followMs: needsLeader(way) ? most('followMs') : 0,
    leaveMs: most('leaveMs'),
    cause: slowest.cause,
    otherCauses: alike.map(({ cause }) => cause),
  };
}

function timesOf(router: Router): AddressTimes {
  const { advertMs, downAdverts, priority, version, preemptDelayMs } = router;
  const tracks = tracksOf(router);
  const checksMs = (count: 'rise' | 'fall'): number =>
    Math.max(0, ...tracks.map((track) => track.intervalMs.value * track[count].value));
  const silenceMs = predictMasterDownMs(advertMs.value, priority.value, version.value, downAdverts.value);
  // A host whose weight has fallen goes on as the master, until another one preempts.
  const delayMs = tracks.some(({ weight }) => weight.value !== 0) ? preemptDelayMs.value : 0;
  const parts = [
    { ...advertMs, value: silenceMs },
    { ...preemptDelayMs, value: delayMs },
    ...tracks.map((track) => ({ ...locateLargerFactor(track), value: measureTrack(track) })),
  ];
  return {
    followMs: checksMs('rise') + delayMs + silenceMs,
    leaveMs: checksMs('fall') + delayMs + silenceMs,
    cause: toSetting('keepalived', parts.toSorted((a, b) => b.value - a.value)[0] ?? router),
  };
}

/** Returns how long a track takes to change its result, in ms. */
function measureTrack({ intervalMs, rise, fall }: Track): number {
  return intervalMs.value * Math.max(rise.value, fall.value);
}

/** Returns the line of a track's interval or of its count, whichever is the larger number. */
function locateLargerFactor({ intervalMs, rise, fall }: Track): SourceLine {
  const count = rise.value >= fall.value ? rise : fall;
  return count.value > intervalMs.value / 1000 ? count : intervalMs;
}

/** Returns the stack's settings, from which the bounds of an outage come. They have whole seconds. */
export function deriveSettings([first]: readonly Instance<KeepalivedConfig>[]): SettingOverrides {
  const instance = first?.config.instances.find(holdsAddress) ?? first?.config.instances[0];
  if (!instance) return {};
  return {
    keepalivedAdvertInt: Math.ceil(instance.advertMs.value / 1000),
    keepalivedCheckInterval: Math.ceil(Math.max(1000, ...instance.tracks.map(measureTrack)) / 1000),
  };
}
