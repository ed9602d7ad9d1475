import { scalarText } from '../../cluster/components/patroni/values.js';
import { formatNodes } from '../../deployment/describe.js';
import { setDynamic } from '../../cluster/source/edit.js';
import { parameterOf, type FileNode, type Files } from '../../deployment/files.js';
import { requirement } from '../../deployment/fix.js';
import { type Problem, fileRule } from '../rule.js';

export const STANDBY_NAMES = 'synchronous_standby_names';

/** How many standbys a commit on this leader waits for, and how many may confirm it. Undefined without a list. */
export function countStandbys(files: Files, leader: FileNode): { needed: number; eligible: number } | undefined {
  const value = scalarText(parameterOf(files, leader, STANDBY_NAMES))
    .trim()
    .toLowerCase();
  if (value === '') return undefined;
  const [, needed = '1', list = value] = /^(?:any|first)?\s*(\d+)\s*\((.*)\)$/s.exec(value) ?? [];
  const names = list.split(',').map((name) => name.trim().replaceAll('"', ''));
  const eligible = new Set(names.flatMap((name) => (name === '*' ? files.nodes.map((node) => node.name) : name)));
  eligible.delete(leader.name);
  return { needed: Number(needed), eligible: eligible.size };
}

/** Without synchronous_mode, Patroni never takes a lost standby off the list. */
export const noSpareStandby: Problem = fileRule('no-spare-standby', (files, { configuration }) => {
  const { patroni, commitsWait, isStandbyCluster } = configuration;
  if (patroni.synchronousMode || commitsWait === false || isStandbyCluster) return undefined;
  const leaders = files.nodes.filter((node) => {
    const standbys = countStandbys(files, node);
    return node.mayLead && standbys !== undefined && standbys.eligible <= standbys.needed;
  });
  if (leaders.length === 0) return undefined;
  return {
    title: 'Commits stop when one standby is down',
    severity: 'no-failover',
    text: `${STANDBY_NAMES} is set by hand, and leaves ${formatNodes(leaders)} no spare standby: while one is down, no commit returns`,
    cause: { of: 'dynamic', path: ['postgresql', 'parameters', STANDBY_NAMES] },
    symptoms: [{ harm: 'outage', when: ['standby-gone', 'leader-gone'], lastsUntilHeal: true }],
    rulesOut: 'rto',
    restsOn: files.deployment.patroni.assumedCount,
    fix: {
      edits: [setDynamic('synchronous_mode', true)],
      preconditions: [requirement('Taking writes matters more to you than a second copy of each.')],
      isTrade: true,
      cost:
        'Patroni replaces your list by `synchronous_node_count` members, so no commit waits for a receiver outside the cluster. ' +
        'A leader without a standby commits alone.',
    },
  };
});
