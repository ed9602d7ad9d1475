import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { EnvironmentError, InterruptedError } from '../../core/errors.js';
import type { Executor } from '../../run/jobs/job.js';
import { describeProject } from '../../targets/find/describe.js';
import { onPods } from '../../targets/kube/effects.js';
import type { FoundProject } from '../../targets/shared/target.js';
import { onHosts } from '../../targets/ssh/effects.js';
import type { DrillHost } from '../../targets/ssh/hosts.js';
import { readInput, type Input } from '../../deployment/input/input.js';
import type { StateReading } from '../../cluster/state/reading.js';
import { readingOf } from '../../cluster/state/testing/reading.js';
import { StateLog } from '../../run/state/log.js';
import { renderTerminal } from '../report/terminal.js';
import type { AuditResult } from '../result.js';
import type { AuditRequest } from '../input/request.js';
import { AuditStore } from '../twin/store.js';
import { carryOut, type Shown } from '../testing/runs.js';
import { replayCommand } from '../../cli/run/replay.js';
import { ClusterDrills } from './drill.js';
import { toLines } from '../../verdict/report/document/terminal.js';
import { planBlocks, shownPlanOf } from './plan-page.js';
import { planDrills } from './plan.js';
import { findLast } from './record.js';
import { drillTrials } from '../plan/plan.js';
import { prepareDrill } from '../twin/drill-job.js';

const NAMES = ['db1', 'db2', 'db3'];
const REQUEST = { seed: 1, startedAt: '2026-03-01T09:30:00.000Z', rtoMs: 45_000 };

interface Shape {
  settings?: SettingOverrides;
  host?: Partial<DrillHost>;
  isPods?: boolean;
  restPort?: number;
}

/** Three members, on hosts with etcd beside each, or in pods. */
function cluster({ settings = {}, host, isPods, restPort = 1 }: Shape): FoundProject {
  const port = (container: number) => ({ host: '127.0.0.1', port: restPort, container });
  const ports = new Map([
    ['rest', port(8008)],
    ['postgres', port(5433)],
  ]);
  const programs = (['patroni', 'etcd'] as const).map((name) => ({
    ...{ name, argv: [name], unit: `${name}.service`, dataDirectory: '/data' },
  }));
  const hosts = NAMES.map((name, index): DrillHost => ({
    ...{ name, ref: { via: 'ssh', id: name }, addresses: [`192.0.2.${index}`], sshPort: 22, programs },
    ...{ ports: [], notEnabled: [], others: { onHost: [], inDcs: [] }, ...host },
  }));
  const nodes = hosts.flatMap(({ name, ref, addresses: [ip = ''] }) => [
    { name, role: 'patroni', ref, ip, ports, program: programs[0] },
    ...(isPods ? [] : [{ name: `${name}-etcd`, role: 'etcd', ref, ip, ports: new Map(), program: programs[1] }]),
  ]) as StackNode[];
  if (isPods)
    nodes.push({ name: 'kubernetes', role: 'kubernetes', ref: { via: 'none', id: '' }, ip: '', ports: new Map() });
  const login = { user: 'postgres', password: '', database: 'postgres', needsTls: false };
  const description = describeProject({ name: 'staging', file: '', options: '' }, { nodes, routes: {} }, login);
  const pods = { client: { ref: { access: {} } }, api: [], members: {}, obstacles: {} } as never;
  const target = isPods ? onPods(pods, []) : onHosts({ hosts, dcsAddresses: ['192.0.2.9'] }, []);
  return { scope: 'staging', nodes, description, settings, ignored: [], target } as unknown as FoundProject;
}

function membersWith(leader: string, tags: Record<string, object> = {}) {
  return NAMES.map((name) => ({
    name,
    role: name === leader ? 'leader' : 'replica',
    state: '',
    tags: { ...tags[name] },
  }));
}

function plan(shape: Shape = {}, request: Partial<AuditRequest> = {}, tags = {}, read?: Input) {
  const members = { members: membersWith('db2', tags), leader: 'db2' };
  return planDrills(cluster(shape), members, read, { ...REQUEST, ...request });
}

const stepsOf = async (name: string, ...given: Parameters<typeof plan>) =>
  (await plan(...given)).planned.find(({ drill }) => drill.name === name)?.scenario.steps;

describe('the plan', () => {
  it('can decide every objective on hosts, and puts the drills last that can lose writes', async () => {
    const { drills, objectives, leftOut } = shownPlanOf(await plan());
    expect(objectives.map(({ state }) => state)).toEqual(['open', 'open', 'open', 'open']);
    expect(leftOut.filter(({ reason }) => !reason.startsWith('It needs')).map(({ name }) => name)).toEqual([
      ...['disk-stall', 'replica-postgres-stop', 'replica-promoted'],
      // The hosts of the nodes carry the DCS too.
      ...['replicas-dcs-cut', 'leader-etcd-cut', 'dcs-returns-to-replicas'],
    ]);
    const first = drills.findIndex(({ canLoseWrites }) => canLoseWrites);
    expect(drills.slice(first).map(({ name, canLoseWrites }) => canLoseWrites && name)).toEqual([
      ...['patroni-kill', 'leader-kill', 'leader-diverged', 'leader-network-loss', 'patroni-freeze'],
    ]);
    expect(drills[first - 1]).toMatchObject({ name: 'etcd-quorum-loss', outageMs: null });
  });

  it('leaves the RTO undecided while the load cannot log in where applications may connect', async () => {
    const found = { ...cluster({}), unmeasured: ['192.0.2.100:5000'] };
    const members = { members: membersWith('db2'), leader: 'db2' };
    const { objectives } = shownPlanOf(await planDrills(found, members, undefined, REQUEST));
    expect(objectives.map(({ state }) => state)).toEqual(['undecided', 'open', 'open', 'open']);
    expect(objectives[0]?.reason).toMatch(/192\.0\.2\.100:5000.*--via/);
  });

  it('leaves the RTO undecided while the load goes past a proxy that polls the members', async () => {
    const found = { ...cluster({}), pollers: ['192.0.2.9'] };
    const members = { members: membersWith('db2'), leader: 'db2' };
    const [rto] = shownPlanOf(await planDrills(found, members, undefined, REQUEST)).objectives;
    expect([rto?.state, rto?.reason]).toEqual(['undecided', expect.stringMatching(/192\.0\.2\.9.*--via/)]);
  });

  it("goes by the cluster's own settings", async () => {
    const { drills } = shownPlanOf(await plan({ settings: { failsafeMode: true, synchronousMode: true } }));
    expect(drills.filter(({ canLoseWrites, outageMs }) => canLoseWrites || outageMs === null)).toEqual([]);
    const outageOf = (name: string) => drills.find((one) => one.name === name)?.outageMs;
    expect(outageOf('etcd-quorum-loss')).toBe(0);
    expect(outageOf('replica-kill')).toBeGreaterThan(30_000);
  });

  it('expects an outage of a short cut, until TCP has tried again', async () => {
    const { drills } = shownPlanOf(await plan({}, { drills: 'short-cut,short-dcs-stall' }));
    expect(drills.map(({ name, outageMs }) => [name, outageMs])).toEqual([
      ['short-dcs-stall', 0],
      ['short-cut', 8000],
    ]);
  });

  it('does not call the loss of a standby harmless where that may have the virtual IP', async () => {
    const keepalived = {
      name: 'keepalived',
      argv: ['keepalived'],
      unit: 'keepalived.service',
      virtualIps: ['192.0.2.100'],
    };
    const patroni = { name: 'patroni', argv: ['patroni'], unit: 'patroni.service', dataDirectory: '/data' };
    const outage = async (programs: object[]) =>
      planBlocks(shownPlanOf(await plan({ host: { programs } as never }, { drills: 'replica-kill' })))[1];
    expect(JSON.stringify(await outage([patroni, keepalived]))).toContain('if IP moves');
    expect(JSON.stringify(await outage([patroni]))).toContain('"none"');
  });

  it('hands the lead round in order, past a node that must not lead, and back to the leader', async () => {
    const steps = await stepsOf('every-node-leads', {}, {}, { db3: { nofailover: true } });
    expect(steps).toMatchObject([{ lead: 'db1' }, { lead: 'db2' }]);
  });

  it.each([
    [{}, { nostream: true }, /nostream/],
    [{ synchronousMode: true }, { nosync: true }, /nosync/],
  ])('with %j, names a member with %j and leaves out its turn', async (settings, db3, reason) => {
    const planned = await plan({ settings }, { drills: 'every-node-leads' }, { db3 });
    expect(planned.planned.map(({ scenario }) => scenario)).toMatchObject([
      { title: 'The primary role goes to db1, then to db2', steps: [{ lead: 'db1' }, { lead: 'db2' }] },
    ]);
    expect(shownPlanOf(planned).leftOut.find(({ name }) => name === 'the switchover to db3')?.reason).toMatch(reason);
  });

  it('announces the detours of synchronous mode, and a lead that cannot return', async () => {
    const planned = await plan({ settings: { synchronousMode: true } }, {}, { db2: { nosync: true } });
    expect(planned.round).toMatchObject({ turns: ['db1', 'db3'], whyNoReturn: expect.any(String) as string });
    const text = JSON.stringify(planBlocks(shownPlanOf(planned)));
    expect(text).toMatch(/db2 cannot become the leader again.*nosync.*up to 3 switchovers/);
    expect(text).not.toContain('is the leader again');
    expect(JSON.stringify(planBlocks(shownPlanOf(await plan())))).not.toContain('switchovers');
  });

  it('says which drills can lose writes, however narrow the terminal', async () => {
    const lines = planBlocks(shownPlanOf(await plan())).flatMap((block) => toLines(block, { width: 50, color: false }));
    expect(lines.filter((line) => line.includes('…'))).toEqual([]);
    expect(lines).toContainEqual(expect.stringMatching(/leader-kill .* can lose$/));
  });

  it('lists the drills of a DCS whose hosts are not named as left out', async () => {
    const all = cluster({});
    const services = all.description.services.filter(({ role }) => role === 'patroni');
    const nodes = all.nodes.filter(({ role }) => role === 'patroni');
    const found = { ...all, nodes, description: { ...all.description, services }, whyNoDcs: 'Name etcd1' };
    const { whyLeftOut } = await planDrills(found, { members: membersWith('db2'), leader: 'db2' }, undefined, REQUEST);
    const names = whyLeftOut.filter(({ reason }) => reason === 'Name etcd1.').map(({ name }) => name);
    expect(names.toSorted()).toEqual([
      ...[
        'dcs-returns-to-replicas',
        'etcd-leader-loss',
        'etcd-quorum-loss',
        'leader-etcd-cut',
        'replicas-dcs-cut',
        'short-dcs-stall',
      ],
    ]);
  });

  it("cuts only PostgreSQL's own port between hosts that carry the DCS", async () => {
    expect((await stepsOf('leader-diverged'))?.[0]).toMatchObject({ fault: 'partition', ports: [5433] });
  });

  it('holds a fault beyond the objective only while writes are down', async () => {
    expect(await stepsOf('etcd-quorum-loss')).toMatchObject([
      { hold: { ms: 49_000 } },
      { whileDown: true },
      { heal: 'all' },
    ]);
  });

  it.each([
    [45_000, /etcd-quorum-loss .* ≤ 77 s +≤ 1\d\d s +kept/, /etcd-leader-loss .* ≤ 77 s +none/],
    [300_000, /etcd-quorum-loss .* ≤ 330 s +≤ 3[6-9]\d s +kept/, /leader-network-loss .* ≤ 330 s +≤ \d\d s/],
  ])('says how long each fault and outage can last with an RTO of %i ms', async (rtoMs, ...rows) => {
    const blocks = planBlocks(shownPlanOf(await plan({}, { rtoMs })));
    const text = blocks.flatMap((block) => toLines(block, { width: 80, color: false })).join('\n');
    expect(text).toContain('In etcd-quorum-loss, writes stay down until the heal.');
    expect(text).not.toMatch(/.{81}/);
    for (const row of rows) expect(text).toMatch(row);
    expect(text).toMatch(/switchover +the leader +≤ \d+ s +kept/);
  });

  it('keeps the DCS away until a leader in failsafe mode would have been seen to give up', async () => {
    expect((await stepsOf('etcd-quorum-loss', { settings: { failsafeMode: true } }))?.[0]).toMatchObject({
      hold: { ms: 49_000 },
    });
  });

  it('lets failsafe mode end before a drill that needs an election', async () => {
    const shape = { settings: { failsafeMode: true } };
    const afterMs = async (drills: string) => {
      const [trial] = drillTrials(await plan(shape, { drills }));
      return (await prepareDrill(trial, {})).scenario.after.ms;
    };
    expect(await afterMs('etcd-quorum-loss,switchover')).toBe(30_000);
    expect(await afterMs('etcd-leader-loss,switchover')).toBe(30_000);
  });

  it('names what another cluster in the DCS leaves out, with the remedy, and what is undecided then', async () => {
    const { leftOut, objectives, state } = shownPlanOf(
      await plan({ host: { others: { onHost: [], inDcs: ['orders'] } } }),
    );
    expect(leftOut.find(({ name }) => name === 'etcd-quorum-loss')?.reason).toBe('More consent is needed.');
    expect(state).toMatchObject([
      { consent: 'orders', lacksConsent: true, text: expect.stringContaining('shares its DCS') as string },
    ]);
    expect(objectives.map(({ state }) => state)).toEqual(['undecided', 'undecided', 'undecided', 'undecided']);
  });

  it('cuts a pod off that it cannot kill, and leaves only the RTO undecided there', async () => {
    const onKube = await plan({ isPods: true });
    const { leftOut, objectives } = shownPlanOf(onKube);
    expect(leftOut.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['etcd-quorum-loss', 'leader-kill', 'replica-kill']),
    );
    expect(leftOut.find(({ name }) => name === 'leader-kill')?.reason).toContain('`audit --kube` does it to a twin');
    expect(onKube.planned.find(({ drill }) => drill.name === 'leader-diverged')?.scenario.steps).toMatchObject([
      { fault: 'partition', target: 'all-replicas', from: 'leader' },
      { fault: 'partition', target: 'leader', hold: 'until-failover' },
      { heal: 'all' },
    ]);
    expect(objectives.map(({ state }) => state)).toEqual(['undecided', 'open', 'open', 'open']);
  });

  it('names the requests that a service will get', async () => {
    const { way } = shownPlanOf(await plan({}, { drills: 'switchover', appUrl: 'http://localhost/orders' }));
    expect(way).toEqual(['The service app gets GET http://localhost/orders at 5/s. What it writes stays.']);
  });

  it('refuses where no chosen drill is possible', async () => {
    await expect(plan({ isPods: true }, { drills: 'leader-kill' })).rejects.toThrow(/leader-kill: .*only in the lab/);
  });
});

describe('the drills', () => {
  interface Day {
    out?: string;
    store?: AuditStore;
    startedAt?: string;
    request?: Partial<AuditRequest>;
    drills?: string;
    leader?: string;
    read?: Input;
    settings?: Record<string, string>;
    /** What a run shows, beside no harm. */
    shows?: (name: string) => Shown;
    findsAfter?: (name: string | undefined) => void;
    /** The readings of the cluster's state before the first run, and after each. */
    readings?: [StateReading, StateReading];
  }

  /** Made-up runs on a cluster whose REST API tells the leader. Each failover moves the lead to db3. */
  async function day({ out = mkdtempSync(join(tmpdir(), 'drill-')), shows, findsAfter, ...given }: Day = {}) {
    let leader = given.leader ?? 'db2';
    const server = createServer((_request, response) => response.end(JSON.stringify({ members: membersWith(leader) })));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const { drills = 'switchover,leader-stop,leader-kill' } = given;
    const request = {
      ...REQUEST,
      ...given.request,
      drills,
      leader: 'db2',
      startedAt: given.startedAt ?? REQUEST.startedAt,
    };
    const planned = await plan({ restPort: (server.address() as AddressInfo).port }, request, {}, given.read);
    const state = given.readings && new StateLog(() => undefined);
    if (given.readings) {
      planned.state = given.readings[0];
      state?.onReadings(...given.readings);
    }
    const store = given.store ?? (await AuditStore.create(out, request, 'drill'));
    const ran: string[] = [];
    const findProject = () => (findsAfter?.(ran.at(-1)), Promise.resolve(planned.found));
    const executor: Executor = {
      findProject,
      ...(state && { state }),
      runAll: async (jobs, { onEnd }) => {
        for (const job of jobs) {
          await findProject();
          const { name, steps } = job.scenario;
          const [first] = steps;
          leader = first && 'lead' in first ? first.lead : 'db3';
          ran.push(name === 'lead-returns' ? `lead to ${leader}` : name);
          await onEnd(job, await carryOut(job, shows?.(name) ?? {}));
        }
      },
    };
    const { settings = { ttl: '30' } } = given;
    const record = { cluster: 'staging', place: 'db1', settings, way: [], leftOut: planned.whyLeftOut };
    const last = findLast(store.path, { ...record, startedAt: request.startedAt });
    const one = new ClusterDrills(planned, request, store, { ...record, leader: { before: 'db2', after: null } }, last);
    const earlier = given.store ? await one.listFinished() : [];
    const finished = earlier.map(({ name }) => name);
    const quiet = () => undefined;
    const leftMs: (number | undefined)[] = [];
    const failure = await one
      .runOn(executor, { onStage: quiet, onRun: (_key, _text, _run, ms) => leftMs.push(ms) })
      .catch((error: unknown) => error);
    return { out, store, ran, failure, planned: { ...planned, earlier, finished }, leftMs, result: await one.write() };
  }

  const printEnding = (result: AuditResult): string =>
    renderTerminal(result, { width: 500, color: false, report: 'report.html' });

  it('run mildest first, hand the lead back, and leave undecided what needs a drill that is left out', async () => {
    const { ran, result, store } = await day();
    expect(ran).toEqual(['switchover', 'leader-stop', 'leader-kill', 'lead to db2']);
    expect(result).toMatchObject({ state: 'complete', verdict: 'inconclusive', record: { leader: { after: 'db2' } } });
    const page = readFileSync(join(store.path, 'report.md'), 'utf8');
    expect(page).toMatch(/2026-03-01 09:30 UTC[^]*leader-kill[^]*leader-network-loss[a-z, -]*: Not among[^]*ttl: 30/);
    expect(page).not.toMatch(/proven fix|patroni\d (leads|is the leader)/);
  });

  it('claim nothing of a twin, which they do not have', async () => {
    const file = join(mkdtempSync(join(tmpdir(), 'drill-')), 'patroni.yml');
    const postgresql = 'postgresql: { listen: "*:5432", connect_address: "192.0.2.1:5432", data_dir: /data }';
    writeFileSync(file, `scope: staging\nname: db1\nkubernetes: {}\n${postgresql}\n`);
    const { store } = await day({ read: await readInput({ patroni: [file] }) });
    const page = readFileSync(join(store.path, 'report.md'), 'utf8');
    expect(page).toContain('db1 on 192.0.2.1');
    expect(page).toContain('`audit` tries fixes on a twin');
    expect(page).not.toMatch(/Assumed|kubernetes member|the twin|the audit /);
  });

  it.for([
    [0, 'unknown'],
    [48, 'missed'],
  ] as const)('allow no loss at a second primary: with %i such writes, the RPO is %s', async ([count, state]) => {
    const seen = { lost: 42, stale: 121, routedStale: count };
    const { result } = await day({
      drills: 'patroni-freeze',
      shows: (name) => (name === 'patroni-freeze' ? seen : {}),
    });
    expect(result.objectives.find(({ name }) => name === 'rpo')?.state).toBe(state);
  });

  it.for([
    ['every-node-leads', { lost: 37, downMs: 80_000 }, ['rto', 'rpo']],
    ['lead-returns', { lost: 37, stale: 50 }, ['rpo', 'one-primary']],
    ['lead-returns', { problem: { kind: 'no-lead', node: 'db2' } }, ['integrity']],
    ['etcd-quorum-loss', { downMs: 80_000, untilHeal: true }, ['rto']],
  ] as const)('miss objectives in %s with %j, and that run fails', async ([drill, shown, missed]) => {
    const drills = 'every-node-leads,etcd-quorum-loss,leader-kill';
    const { result, store } = await day({ drills, shows: (name) => (name === drill ? shown : {}) });
    expect(result.objectives.filter(({ state }) => state === 'missed').map(({ name }) => name)).toEqual(missed);
    expect(await replayCommand(join(store.path, 'runs', drill))).toMatchObject({ exitCode: 1 });
  });

  it('count the harm of a drill that a resume leaves out, and of the run that Ctrl-C ended', async () => {
    const first = await day({
      shows: (name) => (name === 'leader-stop' ? { stale: 5, brokenOff: 'interrupted' } : {}),
    });
    expect(first.result.verdict).toBe('fail');
    const { ran, result } = await day({ store: first.store, drills: 'leader-kill' });
    expect(ran).toEqual(['leader-kill', 'lead to db2']);
    expect(result.objectives[2]).toMatchObject({
      name: 'one-primary',
      state: 'missed',
      worst: { drill: 'leader-stop' },
    });
  });

  it('stop at the first that leaves a member out, and say what to do', async () => {
    const checks = [
      {
        name: 'rejoin',
        evidence: [],
        verdict: 'fail',
        expected: '',
        measured: '',
        reason: 'db2 is out: its timeline has diverged.',
      },
    ] as never;
    const { ran, failure, result } = await day({
      shows: (name) => (name === 'leader-stop' ? { staysOut: true, other: { checks } } : {}),
    });
    expect(ran).toEqual(['switchover', 'leader-stop']);
    expect(failure).toMatchObject({
      code: 'CLUSTER_BROKEN',
      message: expect.stringMatching(/after leader-stop.*its timeline has diverged/) as string,
      hint: expect.not.stringContaining('reinit') as string,
    });
    expect(result).toMatchObject({ state: 'incomplete', verdict: 'fail', record: { leader: { after: null } } });
  });

  describe('end with what matters', () => {
    const STREAMS = { receiver: { status: 'streaming', silentMs: 0 } };
    const WHOLE = readingOf({ db1: STREAMS, db3: STREAMS }, { leader: 'db2' });
    const UNDER_DB3 = readingOf({ db1: STREAMS }, { leader: 'db3' });
    const DB2_DOWN = { ...UNDER_DB3, members: UNDER_DB3.members.filter(({ name }) => name !== 'db2') };

    it('each missed objective, and no length for an outage that the heal has ended', async () => {
      const shows = (name: string): Shown =>
        ({ 'etcd-quorum-loss': { downMs: 63_600, untilHeal: true }, 'patroni-freeze': { stale: 3 } })[name] ?? {};
      const { result, store } = await day({ drills: 'etcd-quorum-loss,patroni-freeze', shows });
      expect(printEnding(result)).toMatch(
        /RTO 45 s +missed .*63\.6 s.*etcd-quorum-loss[^]*FAIL RTO 45 s and one primary are missed/,
      );
      const pages = ['report.md', 'report.html'].map((name) => readFileSync(join(store.path, name), 'utf8'));
      for (const text of [printEnding(result), ...pages]) expect(text).not.toMatch(/(?<!at least )63\.6 s/);
    });

    it('the worst case that was compared with the RTO, beside a much shorter measurement', async () => {
      const shown = { downMs: 2000, worstMs: 20_559, stale: 3 };
      const { result, store } = await day({
        drills: 'leader-network-loss',
        shows: (name) => (name === 'leader-network-loss' ? shown : {}),
      });
      const figure = '2.00 s (at worst 20.6 s)';
      expect(readFileSync(join(store.path, 'report.html'), 'utf8')).toContain(`>${figure}</div>`);
      expect(printEnding(result)).toContain(`So far: ${figure} in leader-network-loss.`);
    });

    it.for([
      [
        DB2_DOWN,
        [17_000, 22_000, 27_000, 32_000, 37_000, 42_000, 47_000, 52_000],
        /db2 is still down\.\n.*For db2: .*patronictl reinit/,
      ],
      [UNDER_DB3, [], /db2 does not replicate\.\n.*Read the logs of db2/],
    ] as const)('a member that is still down, with the remedy of its run or none', async ([after, forkedMs, text]) => {
      const spoil: Shown['spoil'] = (history) =>
        [...forkedMs].reduce((sofar, ms) => sofar.log(ms, 'patroni1', 'timeline-forked'), history);
      const shown = { staysOut: true, spoil, stall: { fromMs: 40_000, toMs: 40_000 } };
      const { result } = await day({
        readings: [WHOLE, after],
        shows: (name) => (name === 'leader-stop' ? shown : {}),
      });
      expect(printEnding(result)).toMatch(text);
      expect(printEnding(result)).toContain('Stopped early after leader-stop. 1 drill did not run.');
      expect(printEnding(result)).not.toContain('have not ended');
    });

    it('the drill that Ctrl-C has interrupted, unless its fault had not begun', async () => {
      const shown = { brokenOff: 'interrupted', brokenOffMs: 10_000, downMs: 24_000, healMs: 10_000 } as const;
      const { result } = await day({ drills: 'leader-network-loss', readings: [WHOLE, DB2_DOWN], shows: () => shown });
      expect(printEnding(result)).toMatch(
        /db2 is still down\.\nInterrupted during leader-network-loss, whose outage and lost writes were not judged.*db2 may still rejoin/,
      );
      expect(printEnding(result)).not.toContain('No drill has run');

      const early = { brokenOff: 'interrupted', isEarly: true } as const;
      const between = await day({ shows: (name) => (name === 'leader-stop' ? early : {}) });
      expect(printEnding(between.result)).toContain('Interrupted after switchover. 2 drills did not run.');
    });
  });

  it('repeat the drill that has stopped the day, but not after it has done so twice', async () => {
    const drills = 'every-node-leads,leader-kill';
    const stops: Shown = { checks: { archiving: 'fail', 'write-outage': 'inconclusive' } };
    const shows = (name: string): Shown => (name === 'every-node-leads' ? stops : {});
    const repaired = await day({ drills, store: (await day({ drills, shows })).store });
    expect(repaired.ran).toEqual(['every-node-leads', 'leader-kill', 'lead to db2']);
    expect(repaired.result.objectives[0]?.reason).not.toContain('every-node-leads');
    expect(printEnding(repaired.result)).toContain('every-node-leads passed when it was repeated, but the finding');

    const { store } = await day({ drills, shows });
    expect((await day({ drills, shows, store })).ran).toEqual(['every-node-leads']);
    const third = await day({ drills, shows, store });
    expect(third.ran).toEqual(['leader-kill', 'lead to db2']);
    expect(shownPlanOf(third.planned).objectives).toMatchObject([
      { state: 'undecided', reason: 'It needs a result of every-node-leads, which will not run again.' },
      ...[{}, {}, { state: 'missed' }],
    ]);
  });

  it('stop after one that leaves the service down, and still hand the lead back', async () => {
    const clients = [{ name: 'app', state: 'not-recovered', service: {} }] as never;
    const { ran, failure } = await day({ shows: (name) => (name === 'leader-stop' ? { other: { clients } } : {}) });
    expect(ran).toEqual(['switchover', 'leader-stop', 'lead to db2']);
    expect(failure).toMatchObject({ code: 'SERVICE_DOWN', exitCode: 1 });
  });

  it('miss the RTO, also without a limit, if the service stays down', async () => {
    const base = { unc: 0, src: 'app', client: 'app' };
    const service = { request: 'GET http://localhost/', checksData: false };
    const spoil: Shown['spoil'] = (history) =>
      history
        .add({ ...base, kind: 'client-start', t: 1000, writer: 1e6, route: 'haproxy', settings: {}, service })
        .add({ ...base, kind: 'client-write', t: 5900, startMs: 5890, seq: 1, outcome: 'ok' })
        .add({ ...base, kind: 'client-end', t: 80_000 });
    const { result } = await day({
      request: { rtoMs: undefined },
      shows: (name) => (name === 'switchover' ? { spoil } : {}),
    });
    expect(result.verdict).toBe('fail');
    expect(result.headline).toMatch(/^The RTO is missed: .* in switchover/);
  });

  it('stop under a leader that cannot archive, which keeps the lead, and advise a new backup', async () => {
    const checks = [
      {
        name: 'archiving',
        evidence: [],
        verdict: 'fail',
        expected: '',
        measured: '',
        reason: 'The WAL archive of db3 does not advance.',
      },
    ] as never;
    const { ran, failure, result } = await day({ shows: () => ({ other: { checks } }) });
    expect(ran).toEqual(['switchover']);
    expect(failure).toMatchObject({ code: 'ARCHIVE_FAILS', message: expect.stringContaining('of db3') as string });
    expect(result.verdict).toBe('fail');
    expect(JSON.stringify(result.findings)).toContain('take a new base backup');
  });

  it.for([{ lost: 3 }, { stale: 3 }])('stop after an unpredicted %j, and go on with --resume', async (shown) => {
    const drills = 'switchover,leader-kill';
    const { ran, failure, store } = await day({ drills, shows: () => shown });
    expect([ran, failure]).toMatchObject([['switchover'], { code: 'UNPREDICTED_HARM' }]);
    const { planned, ...second } = await day({ drills, store });
    expect(second.ran).toEqual(['leader-kill', 'lead to db2']);
    expect(JSON.stringify(planBlocks(shownPlanOf(planned)))).toContain('1 drill ran earlier. 1 more drill on');
  });

  it('go on after lost writes and a second primary that the plan has predicted', async () => {
    const shows = (name: string): Shown => (name === 'patroni-freeze' ? { lost: 3, stale: 3 } : {});
    const { ran, planned } = await day({ drills: 'patroni-freeze', shows });
    expect(ran).toEqual(['patroni-freeze', 'lead to db2']);
    expect(JSON.stringify(planBlocks(shownPlanOf(planned)))).toContain('In patroni-freeze, a second primary');
  });

  it('stop where the cluster does not become whole, also after the last one', async () => {
    const findsAfter = (name: string | undefined) => {
      if (name === 'leader-kill') throw new EnvironmentError('db2 replica/starting', { code: 'WAIT_TIMEOUT' });
    };
    const { failure, result } = await day({ findsAfter });
    expect(failure).toMatchObject({ message: expect.stringMatching(/after leader-kill.*replica\/starting/) as string });
    expect(result.state).toBe('incomplete');
  });

  it('do not call a cluster broken that was never hit', async () => {
    const refused = { brokenOff: 'error', isEarly: true } as const;
    const { ran, failure } = await day({ shows: (name) => (name === 'leader-stop' ? refused : {}) });
    expect(ran).toEqual(['switchover', 'leader-stop']);
    expect(failure).toMatchObject({
      message: 'leader-stop ended before its fault, so no further drill has run: No login.',
    });

    const inUse = new EnvironmentError('another run has it', { code: 'PROJECT_IN_USE' });
    const findsAfter = (name: string | undefined) => {
      if (name === 'switchover') throw inUse;
    };
    expect((await day({ findsAfter })).failure).toBe(inUse);
  });

  it('go on after Ctrl-C with the one that was interrupted, and end with the first leader', async () => {
    const first = await day({ shows: (name) => (name === 'leader-stop' ? { brokenOff: 'interrupted' } : {}) });
    expect(first.failure).toBeInstanceOf(InterruptedError);
    expect(readFileSync(join(first.store.path, 'report.md'), 'utf8')).toContain(
      'Another member may be the leader now.',
    );
    const { ran, result } = await day({ store: first.store, leader: 'db3' });
    expect(ran).toEqual(['leader-stop', 'leader-kill', 'lead to db2']);
    expect(result.state).toBe('complete');
  });

  it('stop before one that could fill a proxy, hand the lead back, and go on later', async () => {
    const refusals = [new EnvironmentError('leader-stop has not begun', { code: 'PROXY_FULL' })];
    const findsAfter = (name: string | undefined): void => {
      const refusal = name === 'switchover' && refusals.pop();
      if (refusal) throw refusal;
    };
    const first = await day({ findsAfter });
    expect(first.ran).toEqual(['switchover', 'lead to db2']);
    expect(first.failure).toMatchObject({ code: 'PROXY_FULL' });
    expect(first.result).toMatchObject({ state: 'incomplete', record: { leader: { after: 'db2' } } });
    expect((await day({ store: first.store })).ran).toEqual(['leader-stop', 'leader-kill', 'lead to db2']);
  });

  it('do not count the pause before a resume', async () => {
    const first = await day({ shows: (name) => (name === 'leader-stop' ? { brokenOff: 'interrupted' } : {}) });
    writeFileSync(join(first.store.path, 'drill.json'), JSON.stringify({ ...first.result, durationMs: 600_000 }));
    const { result } = await day({ store: AuditStore.open(first.store.path, 'drill') });
    expect(Math.floor(result.durationMs / 600_000)).toBe(1);
  });

  it('tell the time that is left by the forecasts of the remaining ones', async () => {
    const { planned, leftMs } = await day();
    const [, second = 0, third = 0] = planned.planned.map(({ forecast }) => forecast.usualMs);
    expect(leftMs.slice(0, 3)).toEqual([second + third, third, 0]);
  });

  it('are compared with the last ones of that cluster', async () => {
    const { out, result: first } = await day();
    expect(first.record?.last).toBeUndefined();
    const slower = (name: string) => ({ downMs: name === 'leader-kill' ? 40_000 : 12_000 });
    const { result, store } = await day({
      out,
      startedAt: '2026-04-01T09:30:00.000Z',
      settings: { ttl: '40' },
      shows: slower,
    });
    expect(result.record?.last).toMatchObject({
      startedAt: REQUEST.startedAt,
      changes: ['leader-kill: writes were down for 40.0 s, was 10.0 s', 'ttl: 40, was 30'],
      outages: { switchover: '10.0 s' },
    });
    expect(readFileSync(join(store.path, 'report.html'), 'utf8')).toMatch(/>40\.0 s[^]*?last game day[^]*?>10\.0 s/);
  });
});

describe('the drills of the way in', () => {
  const [VIP, OF_WAY] = ['192.0.2.100', ['vip-haproxy-down', 'vip-haproxy-kill']];
  const haproxy = { name: 'haproxy' as const, argv: ['haproxy'], unit: 'haproxy.service' };
  const keepalived = {
    name: 'keepalived' as const,
    argv: ['keepalived'],
    unit: 'keepalived.service',
    virtualIps: [VIP],
  };

  interface Way extends Pick<FoundProject, 'isProxyShared'> {
    proxies?: number;
    sshAddress?: string;
    hasAddress?: boolean;
  }

  /** With HAProxy and keepalived beside the members. Returns why each of the two drills is left out. */
  async function reasonsWith({ proxies = 3, sshAddress, hasAddress = true, ...more }: Way): Promise<string[]> {
    const own = cluster({})
      .nodes.slice(0, 2)
      .flatMap(({ program }) => program ?? []);
    const found = cluster({ host: { programs: [...own, haproxy, keepalived], ...(sshAddress && { sshAddress }) } });
    const members = found.nodes.filter(({ role }) => role === 'patroni').slice(0, proxies);
    const added = members.map((node): StackNode => ({
      ...node,
      name: `${node.name}-haproxy`,
      role: 'haproxy',
      program: haproxy,
    }));
    const [service = '', ...standbys] = added.map(({ name }) => name);
    const end = { port: 'rest', targetSessionAttrs: 'any', loadBalanceHosts: 'disable' } as const;
    const write = { ...end, ...(hasAddress && { address: `${VIP}:5000` }) };
    const nodes = [...found.nodes, ...added];
    const routes = { way: { router: 'address' as const, service, standbys, write, read: write } };
    const description = describeProject(
      found.description,
      { nodes, routes },
      { user: 'postgres', password: '', database: 'postgres', needsTls: false },
    );
    const way = { addresses: new Map(), virtualIps: hasAddress ? [{ address: VIP, hosts: members }] : [] };
    const now = { members: membersWith('db2'), leader: 'db2' };
    const { drills, whyLeftOut, stakes } = await planDrills(
      { ...found, ...more, nodes, description, way },
      now,
      undefined,
      REQUEST,
    );
    return OF_WAY.map((name) =>
      drills.some((one) => one.name === name)
        ? 'planned'
        : (stakes.find(({ drill }) => drill === name)?.consent ??
          whyLeftOut.find((one) => one.name === name)?.reason ??
          'absent'),
    );
  }

  it.for<[Way, string]>([
    [{}, 'planned'],
    [{ hasAddress: false }, 'It needs a virtual IP'],
    [{ proxies: 1 }, 'Name all of them'],
    [{ isProxyShared: true }, 'haproxy'],
    [{ sshAddress: VIP }, 'which would move to another host'],
  ])('with %j: %s', async ([way, text]) => {
    expect(await reasonsWith(way)).toEqual([expect.stringContaining(text), expect.stringContaining(text)]);
  });
});
