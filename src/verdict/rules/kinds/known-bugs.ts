import { UNFREEZING_FILTER } from '../../../cluster/components/haproxy/freezing.js';
import { fixAfter, PROGRAM_TITLES } from '../../../cluster/components/known-bugs/bug.js';
import {
  describeBug,
  describeRemedy,
  findBugs,
  releasesOf,
  type FoundBug,
} from '../../../cluster/components/known-bugs/find.js';
import { FROZEN_CONNECTIONS } from '../../../cluster/components/known-bugs/table.js';
import type { Configuration } from '../promises.js';
import { byHand, setProxy } from '../edit.js';
import { DRILL_NAMES, type Fix, type Rule, type Warning } from '../rule.js';

export const knownBugs: Rule = ({ configuration, files }) =>
  bugsOf(configuration)
    .filter(isFixable)
    .map((found) => ({
      about: `known-bug-${found.bug.id}`,
      severity: 'outage',
      text: describeBug(found),
      fix: upgrade(found),
      ...(found.bug === FROZEN_CONNECTIONS && ofFrozenConnections(found, configuration, Boolean(files?.ports.length))),
    }));

/** The bugs that are no warning: no release fixes them, or it is not established that this one has them. */
export function notesOnBugs(configuration: Configuration): string[] {
  return bugsOf(configuration)
    .filter((found) => !isFixable(found))
    .map((found) => `${describeBug(found)}. ${describeRemedy(found)}`);
}

/** The precondition of advice to set `shutdown-sessions`; none for a release without the bug that it exposes. */
export function shutdownSessionsCaveats({ software = { releases: {} }, patroni }: Configuration): string[] {
  if (releasesOf(software, 'haproxy').length === 0) {
    const remedy = describeRemedy({ bug: FROZEN_CONNECTIONS, release: '3.0.11', presence: 'present' });
    return [
      `Check \`haproxy -v\`: with this setting in releases from 2.8 to 3.1, ${FROZEN_CONNECTIONS.effect}. ${remedy}`,
    ];
  }
  return findBugs({ ...software, patroni, freezingPorts: ['write'] })
    .filter(({ bug }) => bug === FROZEN_CONNECTIONS)
    .map((found) => `${describeBug(found)}. ${describeRemedy(found)}`);
}

function bugsOf({ software, patroni }: Configuration): FoundBug[] {
  return software ? findBugs({ ...software, patroni }) : [];
}

function isFixable({ bug, release, presence }: FoundBug): boolean {
  return presence === 'present' && fixAfter(bug, release) !== undefined;
}

function upgrade({ bug, release }: FoundBug): Fix {
  const program = PROGRAM_TITLES[bug.program];
  return {
    edits: [byHand(`upgrade ${program} to ${fixAfter(bug, release)} or later`)],
    preconditions: ['Your package has no backport of the fix.'],
    cost: [`Each ${program} has to restart.`, bug.workaround].filter(Boolean).join(' '),
  };
}

function ofFrozenConnections(found: FoundBug, { software }: Configuration, hasProxyFile: boolean): Partial<Warning> {
  const ports = software?.freezingPorts ?? [];
  const filter: Fix = {
    edits: ports.map((port) => setProxy(port, 'filter', UNFREEZING_FILTER)),
    preconditions: [`You cannot yet upgrade HAProxy to ${fixAfter(found.bug, found.release)}, which is the real fix.`],
    cost: 'The filter is meant for debugging. It logs nothing, but all data passes through it, for a few percent more CPU. Remove it after the upgrade.',
  };
  return {
    cause: { of: 'proxy', port: ports[0] ?? 'write', option: 'on-marked-down' },
    symptoms: [{ harm: 'unanswered', drills: ['switchover', ...DRILL_NAMES.filter((name) => name !== 'switchover')] }],
    ...(hasProxyFile && { fix: filter }),
  };
}
