import { UNFREEZING_FILTER } from '../../cluster/components/haproxy/freezing.js';
import { describeBug, describeRemedy, findBug, releasesOf } from '../../cluster/components/known-bugs/find.js';
import { FROZEN_CONNECTIONS } from '../../cluster/components/known-bugs/table.js';
import { setProxy } from '../../cluster/source/edit.js';
import { caveat, type Fix, type Precondition } from '../../deployment/fix.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { knownBug } from './known-bugs.js';

export const frozenConnections = knownBug(FROZEN_CONNECTIONS, (fixedIn, { configuration, files }) => {
  const ports = configuration.software?.freezingPorts ?? [];
  const filter: Fix = {
    edits: ports.map((port) => setProxy(port, 'filter', UNFREEZING_FILTER)),
    preconditions: [caveat(`You cannot yet upgrade HAProxy to ${fixedIn}, which is the real fix.`)],
    cost: 'The filter is meant for debugging. It logs nothing, but all data passes through it, for a few percent more CPU. Remove it after the upgrade.',
  };
  return {
    cause: { of: 'proxy', port: ports[0] ?? 'write', option: 'on-marked-down' },
    symptoms: [
      { harm: 'unanswered', when: ['handover'], bug: FROZEN_CONNECTIONS.id },
      { harm: 'unanswered', bug: FROZEN_CONNECTIONS.id },
    ],
    ...(files?.ports[0] && { fix: filter }),
  };
});

/** The precondition of advice to set `shutdown-sessions`; none for a release without the bug that it exposes. */
export function shutdownSessionsCaveats({ software = { releases: {} }, patroni }: Configuration): Precondition[] {
  if (releasesOf(software, 'haproxy').length === 0) {
    const remedy = describeRemedy({ bug: FROZEN_CONNECTIONS, release: '3.0.11', presence: 'present' });
    return [
      caveat(
        `Check \`haproxy -v\`: with this setting in releases from 2.8 to 3.1, ${FROZEN_CONNECTIONS.effect}. ${remedy}`,
      ),
    ];
  }
  const found = findBug(FROZEN_CONNECTIONS, { ...software, patroni, freezingPorts: ['write'] });
  return found ? [caveat(`${describeBug(found)}. ${describeRemedy(found)}`)] : [];
}
