import type { ProgramsInForce } from '../../../history/effective-config.js';
import { readKeepalived, type VrrpInstance } from '../../components/keepalived/config-file.js';
import { predictMasterDownMs } from '../../components/keepalived/master-down.js';
import type { VrrpTimers } from '../../../history/effective-config.js';
import { findSlowestTimers } from '../../components/keepalived/vrrp-timers.js';
import { isSince } from '../../components/patroni/versions.js';
import { readVipManager } from '../../components/vip-manager/config-file.js';
import type { Program } from './program.js';

type Admission = Pick<NonNullable<ProgramsInForce['vip']>, 'admission' | 'isReleaseUnknown'>;

/** From this release on, vip-manager watches etcd's key, and its `interval` delays nothing. */
const WATCHES_SINCE = '2.3';

/** Returns how the user's programs give the address to a new leader. Of several hosts, the slowest counts. */
export function readAdmission(programs: readonly Program[]): Admission {
  const measureMs = ({ admission }: Admission): number => (admission?.intervalMs ?? 0) + (admission?.confirmMs ?? 0);
  const all = programs.flatMap(({ program, file = '', version }) => {
    if (program === 'vip-manager') return readVipManagerAdmission(file, version);
    return program === 'keepalived' ? readKeepalived(file).instances.flatMap(readVrrpAdmission) : [];
  });
  return all.toSorted((a, b) => measureMs(b) - measureMs(a))[0] ?? {};
}

/** Undefined where no keepalived of the user holds an address. */
export function readVrrpTimers(programs: readonly Program[]): VrrpTimers | undefined {
  const instances = programs
    .flatMap(({ program, file = '' }) => (program === 'keepalived' ? readKeepalived(file).instances : []))
    .filter(({ addresses }) => addresses.length > 0);
  return instances.length > 0 ? findSlowestTimers(instances) : undefined;
}

/** `fall` plays no part: it only takes the address away. */
function readVrrpAdmission(instance: VrrpInstance): Admission[] {
  const { addresses, advertMs, downAdverts, priority, version, preemptDelayMs } = instance;
  const tracks = instance.tracks.filter(({ isDefined }) => isDefined);
  const [slowest] = tracks.toSorted((a, b) => b.intervalMs.value * b.rise.value - a.intervalMs.value * a.rise.value);
  if (addresses.length === 0 || !slowest) return [];
  const intervalMs = slowest.intervalMs.value;
  // A host whose weight has fallen goes on as the master, until another one preempts.
  const delayMs = tracks.some(({ weight }) => weight.value !== 0) ? preemptDelayMs.value : 0;
  const silenceMs = predictMasterDownMs(advertMs.value, priority.value, version.value, downAdverts.value);
  return [{ admission: { intervalMs, confirmMs: (slowest.rise.value - 1) * intervalMs + delayMs + silenceMs } }];
}

function readVipManagerAdmission(file: string, version: string | undefined): Admission {
  const { dcsType, intervalMs } = readVipManager(file, version);
  const isEtcd = dcsType.value.startsWith('etcd');
  if (isEtcd && version === undefined) return { admission: { intervalMs: 0, confirmMs: 0 }, isReleaseUnknown: true };
  const watches = isEtcd && version !== undefined && isSince(version, WATCHES_SINCE);
  return { admission: { intervalMs: watches ? 0 : intervalMs, confirmMs: 0 } };
}
