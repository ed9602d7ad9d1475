import type { Prepare } from '../fault.js';
import type { FAULTS, FaultName } from '../registry.js';
import type { RunTrial, TrialName } from '../trial.js';
import { prepareArchiveOutage } from './archive-outage.js';
import { prepareBandwidth } from './bandwidth.js';
import { prepareBlueGreenUpgrade } from './blue-green-upgrade.js';
import { prepareCertificateExpiry } from './certificate-expiry.js';
import { prepareClientsTerminated } from './clients-terminated.js';
import { prepareClockJump } from './clock-jump.js';
import { prepareCommitAnswerLost } from './commit-answer-lost.js';
import { prepareCpu, tryCpu } from './cpu.js';
import { prepareDemoteSite } from './demote-site.js';
import { prepareDiskFull } from './disk-full.js';
import { prepareDiskSlow, tryDiskSlow } from './disk-slow.js';
import { prepareDiskStall, tryDiskStall } from './disk-stall.js';
import { prepareDnsOutage } from './dns-outage.js';
import { prepareDuplicate } from './duplicate.js';
import { prepareEtcdQuota } from './etcd-quota.js';
import { prepareLatency } from './latency.js';
import { prepareMajorUpgrade } from './major-upgrade.js';
import { prepareMemory, tryMemory } from './memory.js';
import { prepareMinorUpgrade } from './minor-upgrade.js';
import { prepareMissingProgram } from './missing-program.js';
import { prepareOperation } from './operation.js';
import { preparePacketLoss } from './packet-loss.js';
import { preparePatroniUpgrade } from './patroni-upgrade.js';
import { preparePgbouncerPause } from './pgbouncer-pause.js';
import { preparePowerLoss, tryPowerLoss } from './power-loss.js';
import { preparePromoteSite } from './promote-site.js';
import { prepareReplayPause } from './replay-pause.js';
import { prepareWatchdogMissing } from './watchdog-missing.js';
import { prepareWipe } from './wipe.js';

/** The faults whose definition has no `effect`. */
type WithoutEffect = Extract<(typeof FAULTS)[number], { effect?(step: never): never }>['name'];

/** The code that injects each of them. The compiler names a fault that is missing here. */
const PREPARE: { [Name in WithoutEffect]: Prepare<Name> } = {
  'archive-outage': prepareArchiveOutage,
  bandwidth: prepareBandwidth,
  'blue-green-upgrade': prepareBlueGreenUpgrade,
  'certificate-expiry': prepareCertificateExpiry,
  'clients-terminated': prepareClientsTerminated,
  'clock-jump': prepareClockJump,
  'commit-answer-lost': prepareCommitAnswerLost,
  cpu: prepareCpu,
  'demote-site': prepareDemoteSite,
  'disk-full': prepareDiskFull,
  'disk-slow': prepareDiskSlow,
  'disk-stall': prepareDiskStall,
  'dns-outage': prepareDnsOutage,
  duplicate: prepareDuplicate,
  'etcd-quota': prepareEtcdQuota,
  latency: prepareLatency,
  'major-upgrade': prepareMajorUpgrade,
  memory: prepareMemory,
  'minor-upgrade': prepareMinorUpgrade,
  'missing-program': prepareMissingProgram,
  operation: prepareOperation,
  'packet-loss': preparePacketLoss,
  'patroni-upgrade': preparePatroniUpgrade,
  'pgbouncer-pause': preparePgbouncerPause,
  'power-loss': preparePowerLoss,
  'promote-site': preparePromoteSite,
  'replay-pause': prepareReplayPause,
  'watchdog-missing': prepareWatchdogMissing,
  wipe: prepareWipe,
};

export const TRIAL_RUNS: Record<TrialName, RunTrial> = {
  cpu: tryCpu,
  'disk-slow': tryDiskSlow,
  'disk-stall': tryDiskStall,
  memory: tryMemory,
  'power-loss': tryPowerLoss,
};

/** The code that injects a fault without an effect. */
export function findPrepare(name: FaultName): Prepare<FaultName> {
  return PREPARE[name as WithoutEffect] as Prepare<FaultName>;
}
