/** A failure that is aimed at a moment of the HA loop, on an ordinary cluster where that moment matters. */
export interface AimedFailure {
  name: string;
  scenario: string;
  setup: string;
  /** Lines to add to the set-up's files. */
  appended?: Readonly<Record<string, string>>;
}

function listOn(setup: string, scenarios: readonly string[]): AimedFailure[] {
  return scenarios.map((scenario) => ({ name: scenario, scenario, setup }));
}

function killPatroniWith(name: string, unit: string, patroni = ''): AimedFailure {
  const appended = { 'patroni.service': `[Service]\n${unit}\n`, 'patroni.yml': patroni };
  return { name: `patroni-kill-${name}`, scenario: 'patroni-kill', setup: 'haproxy-one-port', appended };
}

export const AIMED_FAILURES: readonly AimedFailure[] = [
  ...listOn('haproxy-one-port', [
    'short-dcs-stall',
    'short-cut',
    'patroni-kill',
    'patroni-freeze',
    'postmaster-kill',
    'leader-kill',
    'leader-diverged',
    'leader-network-loss',
    'leader-etcd-cut',
    'leader-and-etcd-leader-kill',
    'etcd-leader-loss',
    'etcd-quorum-loss',
    'dcs-returns-to-replicas',
    'disk-stall',
  ]),
  killPatroniWith('watchdog', 'Restart=no', 'watchdog:\n  mode: required\n'),
  killPatroniWith('late-restart', 'KillMode=mixed\nRestartSec=22'),
  ...listOn('two-synchronous', ['replica-kill', 'replica-network-loss', 'replicas-dcs-cut']),
  ...listOn('three-sites', ['leader-site-loss', 'other-site-loss']),
];
