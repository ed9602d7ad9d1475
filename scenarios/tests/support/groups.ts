interface Group {
  /** The beginnings of the paths of the code that it tests. */
  code: readonly string[];
  /** Its files in scenarios/tests/. */
  files: readonly string[];
}

/** The real tests outside the release suite, by subject. In `topologies`, the catalogue runs all but the default one. */
export const GROUPS: Readonly<Record<string, Group>> = {
  ordinary: {
    code: [
      ...['model', 'measure', 'checks', 'explain', 'judge'].map((part) => `src/verdict/${part}/`),
      'src/rules/question/',
      'src/cluster/topology/',
      'scenarios/tests/ordinary/',
    ],
    files: ['ordinary'],
  },
  twins: {
    code: ['src/deployment/programs/', 'src/cluster/topology/', 'src/audit/twin/'],
    files: ['twin', 'twin-etcd', 'twin-pgbouncer', 'twin-virtual-ip', 'twin-agrees', 'layout', 'no-cluster'],
  },
  readers: {
    code: ['src/deployment/', 'src/targets/inspect/'],
    files: ['patroni-oracle', 'ignored-oracle', 'imported-haproxy', 'ansible', 'drift', 'tls'],
  },
  audits: {
    code: ['src/audit/', 'src/rules/', 'src/cli/audit/'],
    files: ['audit', 'audit-drills', 'audit-compose', 'audit-hosts', 'audit-way-in'],
  },
  runbooks: {
    code: ['src/audit/runbook/', 'src/audit/patch/', 'src/run/rehearsal/'],
    files: ['runbook', 'runbook-compose', 'runbook-drift'],
  },
  drills: {
    code: ['src/audit/game-day/', 'src/rules/question/fit-failure.ts', 'src/cluster/state/', 'src/run/state/'],
    files: ['drill', 'hand-edits', 'warnings'],
  },
  campaigns: {
    code: ['src/commands/campaign/', 'src/cli/campaign/', 'src/run/jobs/'],
    files: ['campaign', 'campaign-workers', 'workers', 'released-queue', 'swarm'],
  },
  explore: { code: ['src/commands/explore/', 'src/cli/explore/'], files: ['explore'] },
  hosts: {
    code: [
      'src/targets/ssh/',
      'src/targets/containers/',
      'src/targets/lab/',
      'src/targets/scripts/',
      'src/targets/shared/',
      'src/infra/remote/',
    ],
    files: ['hosts', 'hosts-outage', 'hosts-production', 'containers'],
  },
  secrets: {
    code: ['src/core/secrets/', 'src/run/observe/', 'src/history/', 'src/cluster/components/patroni/'],
    files: ['secrets', 'secrets-of-input'],
  },
  pods: { code: ['src/targets/kube/', 'src/targets/scripts/', 'src/targets/shared/'], files: ['kube'] },
  compose: {
    code: ['src/targets/compose/', 'src/targets/find/', 'src/targets/shared/', 'src/scenario/workload/subscribers.ts'],
    files: ['lab-compose', 'compose-images', 'subscribers'],
  },
  faults: {
    code: ['src/scenario/faults/', 'src/scenario/steps/', 'src/run/steps/'],
    files: ['steps', 'fault-ends', 'disks', 'clock', 'watchdog-and-archive', 'standby-cluster'],
  },
  stacks: {
    code: ['src/targets/stack/', 'src/run/stack/', 'src/run/data/'],
    files: [
      'environment',
      'infrastructure-failures',
      'killed-run',
      'network-in-use',
      'slow-checks',
      'returning-address',
      'pgbouncer-start',
      'data',
      'extensions',
    ],
  },
  clients: {
    code: [
      'src/scenario/clients/',
      'src/run/clients/',
      'src/commands/library/',
      'compose/images/clients/',
      'compose/examples/',
    ],
    files: ['clients', 'driver-recipes', 'sample-project'],
  },
  watch: {
    code: ['src/audit/watch/', 'src/commands/hatest/', 'src/core/libpq/', 'src/cli/watch/'],
    files: ['watch', 'hatest', 'connections'],
  },
  advice: { code: ['src/cluster/procedures/', 'src/dev/trials/'], files: ['procedures'] },
  engines: { code: ['src/infra/docker/', 'src/infra/setup/'], files: ['rootless', 'docker-context', 'debian-11'] },
  versions: {
    code: ['src/infra/images/', 'src/cluster/components/known-bugs/', 'scenarios/track-record/'],
    files: ['versions', 'published-bugs'],
  },
  topologies: { code: ['src/cluster/components/', 'compose/topologies/'], files: ['catalogue'] },
  manual: { code: ['docs/guides/tutorial.md', '.ci/report'], files: ['tutorial', 'ci-report'] },
};

export function findTestFile(name: string): string {
  return `scenarios/tests/${name}.test.ts`;
}

/** Returns the names of the groups whose code or tests are among those paths. A changed unit test selects none. */
export function selectGroups(changedPaths: readonly string[]): string[] {
  const code = changedPaths.filter((path) => !path.endsWith('.test.ts'));
  const isAffected = (group: Group): boolean =>
    group.code.some((start) => code.some((path) => path.startsWith(start))) ||
    group.files.some((name) => changedPaths.includes(findTestFile(name)));
  return Object.entries(GROUPS)
    .filter(([, group]) => isAffected(group))
    .map(([name]) => name);
}
