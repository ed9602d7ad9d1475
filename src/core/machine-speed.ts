import { execFileSync } from 'node:child_process';
import { pbkdf2Sync } from 'node:crypto';

/** The two costs of a new session of PostgreSQL that differ the most between machines. */
export interface MachineSpeed {
  /** To start a process. */
  forkMs: number;
  /** To derive the key of a SCRAM login, which takes only CPU. */
  scramMs: number;
}

const SAMPLES = 40;
/** PostgreSQL's default of scram_iterations. */
const SCRAM_ITERATIONS = 4096;

/** The quick benchmark. It needs no engine, and blocks the thread for a fraction of a second. */
export function measureSpeed(): MachineSpeed {
  return { forkMs: forkMs(), scramMs: fastestMs(() => pbkdf2Sync('password', 'salt', SCRAM_ITERATIONS, 32, 'sha256')) };
}

/** As `fastestMs`, for a process of its own. */
const FASTEST_FORK = `
const { spawnSync } = require('node:child_process');
const samples = Array.from({ length: ${SAMPLES} }, () => {
  const startedAt = performance.now();
  spawnSync('/bin/true');
  return performance.now() - startedAt;
});
process.stdout.write(String(Math.min(...samples)));`;

/**
 * Time to start a process in ms, measured in a new Node. That is large enough to show what page faults cost: a shell
 * starts a process in 2 ms even on a machine where each session of PostgreSQL takes 50 ms of CPU. The caller's own size
 * must not count: on one machine, a process of 45 MB took 2.6 ms, and one of 150 MB 12 ms.
 */
function forkMs(): number {
  const env = { ...process.env, NODE_OPTIONS: '' };
  return Number(execFileSync(process.execPath, ['--eval', FASTEST_FORK], { env, encoding: 'utf8' }));
}

/** "1.5 ms to start a process, 0.8 ms for a SCRAM key". */
export function describeSpeed(speed: MachineSpeed): string {
  return `${speed.forkMs.toFixed(1)} ms to start a process, ${speed.scramMs.toFixed(1)} ms for a SCRAM key`;
}

/** The minimum leaves out the work of other processes, which pressure measures. */
function fastestMs(work: () => unknown): number {
  const samples = Array.from({ length: SAMPLES }, () => {
    const startedAt = performance.now();
    work();
    return performance.now() - startedAt;
  });
  return Math.min(...samples);
}
