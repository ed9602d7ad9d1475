/**
 * Timeouts of the harness by name, in ms. PATRONI_CHAOS_TIMEOUT_FACTOR multiplies all of them, for slow machines. They
 * only decide when to give up: no check is judged by them.
 */
const TABLE = {
  // An engine that is not there refuses at once; one that starts or removes many containers answers late.
  engineAnswer: 30_000,
  answer: 10_000,
  // One look of a wait that looks again.
  attempt: 1000,
  // With the removal of its trials, `doctor` ends within half a minute.
  doctor: 24_000,
  engineStart: 60_000,
  imageBuild: 900_000,
  mirrorAnswer: 15_000,
  composeUp: 120_000,
  firstLeader: 90_000,
  replicasStreaming: 90_000,
  firstWrite: 30_000,
  clientStart: 60_000,
  proxiesReady: 30_000,
  steady: 15_000,
  targetFound: 15_000,
  optionalTarget: 3000,
  faultEffective: 15_000,
  step: 30_000,
  commitLoop: 300_000,
  faultHealed: 30_000,
  injectionOver: 10_000,
  gracefulStop: 90_000,
  // A server with much memory tests it for minutes.
  hostBoot: 600_000,
  failover: 180_000,
  recovered: 180_000,
  routes: 60_000,
  // Patroni needs some HA cycles to copy a slot to a member that was rewound.
  stateSettled: 45_000,
  drain: 10_000,
  caughtUp: 20_000,
  finalRead: 60_000,
  dataPerGigabyte: 300_000,
  archive: 300_000,
  helperContainer: 20_000,
  ansibleRender: 300_000,
  hatestFinalRead: 20_000,
  tearDown: 60_000,
  queueAnswer: 60_000,
  queueBack: 600_000,
  clusterSlot: 7_200_000,
} as const;

export type TimeoutName = keyof typeof TABLE;

/** What the engine needs on a busy machine, however short a test wants the waits for the cluster. */
const OF_ENGINE: readonly TimeoutName[] = ['engineAnswer', 'composeUp', 'attempt'];

/** The waits that a busy machine lengthens, and whose end would break a run off or spoil its last read. */
const STRETCHED: readonly TimeoutName[] = [
  'answer',
  'attempt',
  'composeUp',
  'firstLeader',
  'replicasStreaming',
  'firstWrite',
  'clientStart',
  'targetFound',
  'faultEffective',
  'faultHealed',
  'drain',
  'caughtUp',
  'helperContainer',
  'tearDown',
];
/** The bring-up of one stack alone makes about this many tasks wait for each of two cores. */
const USUAL_TASKS_PER_CORE = 3;
const MOST_SLOWDOWN = 4;

let slowdown = 1;

/** Stretches the timeouts that begin from now on, by the number of tasks that want each core. */
export function adaptTimeouts(tasksPerCore: number): void {
  slowdown = Math.min(MOST_SLOWDOWN, Math.max(1, Math.round(tasksPerCore / USUAL_TASKS_PER_CORE)));
}

/** The timeout of that name, in ms. */
export function timeout(name: TimeoutName): number {
  const given = Number(process.env['PATRONI_CHAOS_TIMEOUT_FACTOR']);
  if (!(Number.isFinite(given) && given > 0)) return TABLE[name] * (STRETCHED.includes(name) ? slowdown : 1);
  // execa refuses a fraction.
  return Math.ceil(TABLE[name] * (OF_ENGINE.includes(name) ? Math.max(1, given) : given));
}
