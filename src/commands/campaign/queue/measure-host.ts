import { hostname } from 'node:os';
import type { HostFacts, Round } from '../campaign.js';
import { valuesOf } from '../measures.js';
import { measureSpeed } from '../../../core/machine-speed.js';
import { PressureMeter } from '../../../core/pressure.js';
import type { Engine } from '../../../infra/docker/engine.js';

/** With fewer there is no interval of the difference between two hosts. */
const BASELINE_ROUNDS = 4;

/**
 * Measures this host by the quick benchmark and by baseline rounds. Every host runs the campaign's first
 * rounds, and so meets the same phases of the HA loop.
 * @throws the errors of `run`.
 */
export async function measureHost(
  engine: Pick<Engine, 'kernel' | 'serverVersion' | 'storageDriver' | 'cores' | 'memoryBytes'>,
  run: (round: number) => Promise<Round>,
): Promise<HostFacts> {
  const speed = measureSpeed();
  // During the rounds, since nothing can be taken from an idle machine.
  const meter = new PressureMeter();
  const rounds: Round[] = [];
  for (let number = 1; number <= BASELINE_ROUNDS; number += 1) rounds.push(await run(number));
  const { kernel, serverVersion, storageDriver, cores, memoryBytes } = engine;
  return {
    host: hostname(),
    kernel,
    engine: serverVersion,
    storage: storageDriver,
    cores,
    memoryBytes,
    speed,
    stealShare: meter.next().stealShare,
    baselineMs: valuesOf({ rounds }, 'writeOutage'),
    baselineDurationMs: rounds.reduce((sum, { durationMs }) => sum + durationMs, 0),
  };
}
