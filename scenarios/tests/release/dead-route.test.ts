import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { ShownPlan } from '../../../src/audit/game-day/plan-page.js';
import type { AuditResult } from '../../../src/audit/result.js';
import type { Lab } from '../../../src/targets/lab/lab.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { startCli } from '../support/cli.js';
import { labDown, labUp, leaderOf, onHost, patronictl, sshOptions, startDrill, troubleOf } from '../support/lab.js';

const NAME = 'dead-route';
const PORT = 5010;
const BOTH_DRILLS = ['drill', '--drills', 'switchover,leader-stop', '--json'];
const POLL = { timeout: 60_000, interval: 1000 };

let lab: Lab;
let first: string;
let others: string[];
let consent: string;
let plan: ShownPlan & { withConsent: ShownPlan };

/** Beside the port of our load, db1's HAProxy gets one for an application. Only two members are behind it. */
beforeAll(async () => {
  lab = await labUp({ name: NAME });
  first = (await leaderOf(lab)) ?? '';
  others = lab.hosts.map(({ name }) => name).filter((name) => name !== first);
  const [served = '', unserved = ''] = others;
  consent = `${lab.cluster},route:${unserved}`;
  const servers = lab.hosts.filter(({ name }) => name !== unserved);
  const section = [
    `listen application\n bind *:${PORT}\n option httpchk OPTIONS /primary\n filter trace quiet`,
    ...servers.map(({ name, address }) => ` server ${name} ${address}:5432 check port 8008`),
  ].join('\n');
  await onHost(
    lab,
    'db1',
    `echo '\n${section}' | sudo -n tee -a /etc/haproxy/haproxy.cfg && sudo -n systemctl reload haproxy`,
  );
  // So every failover and switchover promotes the member that the port lacks.
  await onHost(
    lab,
    served,
    `printf 'tags:\n  nofailover: true\n' | sudo -n tee -a /etc/patroni/config.yml && sleep 2 && sudo -n systemctl restart patroni`,
  );
  await vi.waitFor(async () => expect(await patronictl(lab, 'list')).toContain('nofailover'), POLL);
  await vi.waitFor(async () => expect(await troubleOf(lab)).toEqual([]), POLL);
  await onHost(lab, 'db1', `sudo -n sh -s <<'END'\n${CLIENT}\nEND`);
  await vi.waitUntil(isServed, POLL);
  const { stdout } = await startCli([...BOTH_DRILLS, ...sshOptions(lab)]);
  plan = JSON.parse(stdout) as typeof plan;
}, 600_000);
afterAll(() => labDown(NAME), 120_000);

/** An application that knows nothing of patroni-chaos. It notes the time of each write that has succeeded. */
const CLIENT = `export PGPASSWORD=$(sed -n "/superuser:/,/password:/s/.*password: '\\(.*\\)'/\\1/p" /etc/patroni/config.yml)
export PGCONNECT_TIMEOUT=2
setsid sh -c 'while sleep 0.5; do
  psql -h 127.0.0.1 -p ${PORT} -U postgres -c "SELECT pg_current_xact_id()" && date +%s%3N >> /run/writes
done' >/dev/null 2>&1 </dev/null &`;

/** Returns the times of the client's writes, and last the time now. */
async function readWrites(): Promise<number[]> {
  return (await onHost(lab, 'db1', 'cat /run/writes; date +%s%3N')).split('\n').map(Number);
}

async function isServed(): Promise<boolean> {
  const [lastMs = 0, nowMs = Infinity] = (await readWrites()).slice(-2);
  return nowMs - lastMs < 3000;
}

/** Returns a function that tells the client's longest outage from now on. */
async function watchClient(): Promise<() => Promise<number>> {
  const known = (await readWrites()).length;
  return async () => {
    const times = (await readWrites()).slice(known - 2);
    return Math.max(...times.slice(1).map((ms, index) => ms - (times[index] ?? ms)));
  };
}

function findPlannedMs(drill: string): number {
  const { cutOff } = plan.withConsent.drills.find(({ name }) => name === drill) ?? {};
  return typeof cutOff === 'object' ? cutOff.mostMs : 0;
}

it('the plan names the route, and neither `drill` nor `run` promotes that member without its consent', async () => {
  const { drills, withConsent } = plan;
  expect(drills).toEqual([]);
  expect(withConsent.state).toContainEqual(
    expect.objectContaining({ consent: `route:${others[1]}`, text: expect.stringContaining(`port ${PORT}`) as string }),
  );
  const refused = JSON.parse((await startDrill(lab, ['run', 'switchover', '--json'])).stdout) as RunResult;
  expect([refused.verdict, refused.cause]).toEqual(['skipped', expect.stringContaining(`route:${others[1]}`)]);
  expect(await leaderOf(lab)).toBe(first);
});

it('a client of that route is down no longer than the plan says', async () => {
  const plannedMs = findPlannedMs('switchover');
  const readOutageMs = await watchClient();
  const { stdout, stderr } = await startDrill(lab, ['drill', '--drills', 'switchover', '--json'], consent);
  const { state, record } = JSON.parse(stdout) as AuditResult;
  expect(stderr).toContain(`Switching back to ${first}, since clients are cut off`);
  expect([state, record?.leader.after], stderr).toEqual(['complete', first]);
  await expect.poll(isServed, POLL).toBe(true);
  expect(await readOutageMs()).toBeLessThanOrEqual(plannedMs);
});

it('also when Ctrl-C stops the drills under that leader', async () => {
  const plannedMs = findPlannedMs('leader-stop');
  const readOutageMs = await watchClient();
  const drill = startDrill(lab, ['drill', '--drills', 'leader-stop', '--json'], consent);
  onTestFinished(() => void drill.kill('SIGKILL'));
  const askRecovery = (): Promise<string> =>
    onHost(lab, others[1] ?? '', "sudo -n -u postgres psql -Atc 'SELECT pg_is_in_recovery()'");
  await expect.poll(askRecovery, { timeout: 180_000, interval: 200 }).toBe('f');
  drill.kill('SIGINT');
  const { exitCode, stderr } = await drill;
  expect([exitCode, await leaderOf(lab)], stderr).toEqual([130, first]);
  expect(stderr).toMatch(/SIGINT[^]*Switching back to db\d, since clients are cut off/);
  await expect.poll(isServed, POLL).toBe(true);
  expect(await readOutageMs()).toBeLessThanOrEqual(plannedMs);
});

it('where switching back would leave a gap in the archive, the verdict begins with the route and its remedy', async () => {
  const archive = `-p 'archive_mode="on"' -p 'archive_command=test $(uname -n) != ${others[1]}'`;
  await patronictl(lab, `edit-config --force ${archive}`);
  await expect.poll(async () => (await patronictl(lab, 'list')).match(/archive_mode/g)?.length, POLL).toBe(3);
  await patronictl(lab, `restart ${lab.cluster} --force`);
  await expect.poll(() => patronictl(lab, 'list'), POLL).not.toContain('archive_mode');
  await expect.poll(() => troubleOf(lab), POLL).toEqual([]);

  const { stdout, stderr } = await startDrill(lab, BOTH_DRILLS, consent);
  const { state, headline } = JSON.parse(stdout) as AuditResult;
  expect([state, await isServed()], stderr).toEqual(['incomplete', false]);
  expect(headline).toMatch(new RegExp(`^Clients of HAProxy's port ${PORT} are still cut off.*gap in the archive`));
  await patronictl(lab, `${/`patronictl (.*?)`/.exec(headline)?.[1]} --force`);
  await expect.poll(isServed, POLL).toBe(true);
});
