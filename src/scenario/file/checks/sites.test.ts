import { expect, it } from 'vitest';
import { parseScenario } from '../load.js';

const SITES = 'topology: standby-cluster';
const PROMOTE = '{ fault: promote-site, target: second-site }';

function parse(stack: string, steps: string, more = ''): Promise<unknown> {
  const text = `name: x\ntitle: x\nstack: { ${stack} }\nsteps: [${steps}]\nexpect: { leader: any, writeOutage: any }\n`;
  return parseScenario(text + more, 'x.yaml', { checksVersions: true });
}

it.each([
  ['topology: haproxy', PROMOTE, 'x.yaml:4:40: expected topology standby-cluster for second-site, got haproxy'],
  [SITES, '{ fault: promote-site, target: leader }', 'expected first-site or second-site'],
  [SITES, `${PROMOTE}, ${PROMOTE}`, 'no primary cluster yet'],
  [SITES, '{ fault: demote-site, target: second-site }', 'no standby cluster yet'],
  [SITES, '{ fault: demote-site, target: first-site, rebuild: true }', 'a site that is down'],
  [SITES, '{ fault: kill, target: first-site, hold: until-failover }', 'no standby cluster promotes itself'],
  [SITES, `{ fault: kill, target: second-site }, ${PROMOTE}`, 'expected a heal of step 1'],
  [SITES, '{ fault: replay-pause, target: second-site }', 'expected a node'],
  [SITES, `${PROMOTE}, { configure: { ttl: 30 } }`, 'expected a site as the target'],
  [SITES, '{ sql: SELECT 1, target: second-site }', 'expected a node'],
  [SITES, '{ fault: kill, target: dcs-follower }', 'expected a target of topology'],
  [`${SITES}, replication: two-standbys`, '', 'at least 3 PostgreSQL nodes'],
  [`${SITES}, firstLeader: patroni3`, '', 'a node of the first site'],
  [`${SITES}, suite: bullseye`, '', 'Patroni 2.1.3 or later'],
])('refuses %s with [%s]', async (stack, steps, message) => {
  await expect(parse(stack, steps)).rejects.toThrow(message);
});

it('repeats only steps that give the sites their roles back', async () => {
  await expect(parse(SITES, PROMOTE, 'rounds: 2')).rejects.toThrow('the sites end in other roles');
  const back = `${PROMOTE}, { fault: demote-site, target: second-site }`;
  await expect(parse(SITES, back, 'rounds: 2')).resolves.toMatchObject({ scenario: { rounds: 2 } });
});
