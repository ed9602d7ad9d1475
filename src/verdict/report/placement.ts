import { isMisplaced, type PlacedRole, type Placement, type RolePlacement } from '../../history/placement.js';

const ROLES: Readonly<Record<PlacedRole, string>> = { dcsLeader: "the DCS's leader", virtualIp: 'the virtual IP' };
const HOSTS: Readonly<Record<string, string>> = {
  leader: "the primary's host",
  'commit-standby': "the standby's host",
  'remote-replica': "the other site's hosts",
  'dcs-endpoint': "the member that the primary's Patroni uses",
  'vip-holder': "the virtual IP's host",
};

/** "Before the fault, the DCS's leader was on the primary's host." */
export function describePlacement({ target, roles }: Placement): string {
  const clauses = roles.map(({ role, found }) =>
    found === 'unknown'
      ? `the host of ${ROLES[role]} was unknown`
      : `${ROLES[role]} was ${describePosition(found, target)}`,
  );
  return `Before the fault, ${clauses.join(', and ')}.`;
}

/** A sentence for each role that was not where the scenario wants it. */
export function describeUntried({ target, roles }: Placement): string[] {
  return roles.filter(isMisplaced).map(({ role, wanted, found, reason }) => {
    const which = `${ROLES[role]} ${describePosition(wanted, target)}`;
    return found === 'unknown' ? `It may not have run with ${which}.` : `Not tried with ${which}: ${reason}.`;
  });
}

function describePosition(position: RolePlacement['wanted'], target: string): string {
  return `${position === 'same-host' ? 'on' : 'away from'} ${HOSTS[target] ?? target}`;
}
