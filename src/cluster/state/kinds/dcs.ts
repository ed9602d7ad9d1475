import { SYNCHRONOUS_ROLES } from '../../components/patroni/client.js';
import { differingKeys, type StateKind } from '../kind.js';
import type { DcsState } from '../reading.js';

/** The other users of the DCS, and what Patroni keeps there. */
export const dcs: StateKind = {
  name: 'dcs',
  stakes: ({ dcsUsers }, { hitsDcs, disconnects }) => {
    if (!dcsUsers || !(dcsUsers.isBesideMembers ? disconnects.length > 0 : hitsDcs)) return [];
    const { names, unlisted } = dcsUsers;
    return [
      ...names.map((name) => ({
        consent: name,
        text: `The DCS also serves ${name}, which a fault on it can interrupt.`,
      })),
      ...(unlisted ? [{ consent: unlisted.dcs, text: `The DCS may serve others too: ${unlisted.reason}.` }] : []),
    ];
  },
  compare: ({ dcs: was }, { dcs: is }) => {
    if (!was || !is) return [];
    const names = ({ members }: DcsState): string[] => members.map(({ name }) => name);
    const [before, after] = [was, is].map(synchronousOf);
    const retagged = was.members.flatMap(({ name, tags }) =>
      differingKeys(tags, is.members.find((one) => one.name === name)?.tags ?? tags).map(
        (tag) => `The tag ${tag} of ${name} has changed.`,
      ),
    );
    return [
      ...names(was).flatMap((name) => (names(is).includes(name) ? [] : `The member ${name} is no longer listed.`)),
      ...names(is).flatMap((name) => (names(was).includes(name) ? [] : `The member ${name} is new.`)),
      ...(before === after ? [] : [`Commits waited for ${before}, and now wait for ${after}.`]),
      ...retagged,
      // The values may be secrets.
      ...differingKeys(was.config, is.config).map((key) => `The dynamic configuration has changed at ${key}.`),
    ];
  },
};

function synchronousOf({ members }: DcsState): string {
  return members.flatMap(({ name, role }) => (SYNCHRONOUS_ROLES.includes(role) ? name : [])).join(', ') || 'no standby';
}
