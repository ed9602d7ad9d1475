import { wayOf } from '../../cluster/topology/programs/way.js';
import { groupedChanges } from '../../verdict/report/changes.js';
import { formatList } from '../../core/words.js';
import { describeAddedFilter, findFilteredPort } from '../../deployment/input/added-filter.js';
import { describeOption, describeSubjects, isAssumption } from '../../rules/weigh/assumptions.js';
import { limitsOfReleases, limitsOfTables } from '../plan/known-bugs.js';
import { resultsOf, type Endings } from './outcomes.js';
import type { Plan } from '../plan/plan.js';
import { listDifferences } from '../../rules/weigh/untested.js';

/** Conditions of a run that move none of an audit's results. */
const IMMATERIAL = ['quick-bootstrap', 'reused-stack', 'cheap-logins', 'raised-priority', 'quick-copies'];

const ONE_FAILURE =
  'The RPO holds for one failure at a time. Without `synchronous_mode_strict`, a leader that has no standby commits alone.';

const ONLY_MEMBERS =
  'Before Patroni 4.0, `allowlist_include_members` without an `allowlist` defeats `failsafe_mode`. ' +
  'Name your release with --running.';

const STRANDED =
  'The RTO holds for clients with a timeout or TCP keepalives. One that waits at the virtual IP while that leaves its ' +
  'host gets no answer, whatever the settings of the cluster.';

/** What the twin cannot show, and what the audit has not looked at. */
export function limitsOf({ input, standard, usersStack }: Plan, endings: Endings): string[] {
  const runs = resultsOf(endings);
  const conditions = runs.flatMap((run) => run.conditions).filter(({ name }) => !IMMATERIAL.includes(name));
  const method =
    'Each failure ran once, and the fixes were tried together. A gain that is no larger than the difference between two ' +
    'equal runs is not claimed.';
  const { objectives, configuration, promises } = standard;
  const mayCommitAlone =
    objectives.rpoMs !== undefined && promises.keepsWrites && !configuration.patroni.synchronousModeStrict;
  const admitsOnlyMembers = Object.values(input.stack.layout?.nodes ?? {}).some(
    ({ rest }) => rest?.allowsMembers && !rest.allowlist,
  );
  const hasAddress = wayOf(input.stack).movers.length > 0;
  // The drawing of the cluster lists the assumptions.
  const changes = listDifferences(input).filter((one) => !input.stack.layout || !isAssumption(one));
  return [
    ...limitsOfTables(input.running),
    ...(configuration.patroni.failsafeMode && admitsOnlyMembers && !input.running?.patroni ? [ONLY_MEMBERS] : []),
    ...limitsOfWal(input),
    ...(mayCommitAlone ? [ONE_FAILURE] : []),
    ...(runs.some(({ virtualIps = [] }) => virtualIps.length > 0) || hasAddress ? [STRANDED] : []),
    ...limitsOfReleases(configuration),
    ...(findFilteredPort(input) && !usersStack ? [describeAddedFilter('add `--running haproxy=X.Y.Z`')] : []),
    ...(runs.length > 0 ? [method] : []),
    ...new Map(conditions.map(({ name, text }) => [name, text])).values(),
    ...groupedChanges(changes).map(
      ({ why, lines }) =>
        `${[...Map.groupBy(lines, ({ was }) => was).values()].map(describeSubjects).join(', ')}: ${why}${describeOption(lines)}`,
    ),
  ];
}

/** Of a running cluster: where nothing is known of slots and the archive. */
function limitsOfWal({ wal, imported }: Plan['input']): string[] {
  if (!wal && imported?.source.hosts)
    return ['No REST API has answered, so streams, slots and the WAL archive were not checked.'];
  return [...Map.groupBy(wal?.unread ?? [], ({ reason }) => reason)].map(([reason, same]) => {
    const members = formatList(same.map(({ member }) => member ?? 'the cluster'));
    const isOfCommits = same.map(({ part }) => part === 'commits');
    if (!isOfCommits.includes(false))
      return `The synchronous_commit in force on ${members} was not checked: ${reason}.`;
    const also = isOfCommits.includes(true) ? ' Neither was the synchronous_commit in force.' : '';
    return `The slots and the WAL archive of ${members} were not checked: ${reason}.${also}`;
  });
}
