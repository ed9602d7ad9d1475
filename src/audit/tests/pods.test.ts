import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import type { PodPatroni } from '../../targets/kube/members.js';
import { describePods, type Budget } from '../../deployment/sources/hosts/read-pods.js';
import { importWithDefaults } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import { Audit } from '../audit.js';
import { planAudit } from '../plan/plan.js';
import { renderRunbook } from '../report/runbook.js';
import { describeWorst, objectiveCards } from '../report/words.js';
import { AuditStore } from '../twin/store.js';
import { sampleHosts, type HostsVariation } from '../../rules/testing/hosts.js';
import { expectFixed, type Step, type Steps } from '../../rules/testing/make-fix.js';
import type { AuditResult } from '../result.js';
import { all, drop, replace } from '../../rules/testing/sample.js';

const budget = (selector: object, disruptionsAllowed: number): Budget => ({
  spec: { selector },
  status: { disruptionsAllowed },
});
const ALL = { matchLabels: { cluster: 'shop' } };

interface Pods {
  nodes?: string[];
  volume?: object;
  mountPath?: string;
  grace?: number;
  probe?: object;
  budgets?: Budget[];
}

/** The audit of the sample cluster, as if it ran in such pods. */
async function audit(
  { nodes = ['a', 'b', 'c'], volume, mountPath = '/pgdata', grace = 30, probe, budgets = [budget(ALL, 1)] }: Pods,
  variation?: HostsVariation,
  objectives = {},
) {
  const { hosts, directory } = await sampleHosts(variation);
  const livenessProbe = { periodSeconds: 10, failureThreshold: 3, httpGet: { path: '/liveness' }, ...probe };
  const patronis = hosts.map(({ name }, index) => ({
    values: { postgresql: { data_dir: '/pgdata/pg', listen: '*:5432' } },
    program: {},
    host: {
      name,
      programs: [],
      container: {
        livenessProbe,
        volumeMounts: [{ name: 'data', mountPath }],
        ports: [{ containerPort: 5432 }, { name: 'pg', containerPort: 5432 }],
      },
      pod: {
        metadata: { labels: { cluster: 'shop', role: index === 0 ? 'master' : 'replica' } },
        spec: { nodeName: nodes[index], terminationGracePeriodSeconds: grace, volumes: [{ name: 'data', ...volume }] },
      },
    },
  }));
  const pods = describePods(patronis as unknown as PodPatroni[], budgets);
  const facts = await readHosts(hosts, {});
  for (const node of facts.nodes) node.pod = pods.get(node.host.name);
  const imported = await importWithDefaults({ hosts: facts });
  const plan = await planAudit(
    { stack: await parseImported(imported, {}), imported, running: imported.running },
    objectives,
  );
  const request = { kube: 'staging/shop', seed: 1, startedAt: new Date().toISOString() };
  return {
    plan,
    result: await new Audit(plan, request, await AuditStore.create(join(directory, 'out'), request)).write(),
  };
}

const set =
  (changed: Pods): Step<Pods> =>
  (pods) => ({ ...pods, ...changed });
const PROBE = set({ probe: { httpGet: { path: '/liveness' }, periodSeconds: 5, failureThreshold: 4 } });

it.each<[string, Pods, string[], Steps<Pods>?]>([
  ['sound pods', {}, []],
  [
    'one node',
    { nodes: ['a', 'a', 'a'] },
    ['pods-on-one-node rto'],
    {
      'give the pods a required `podAntiAffinity` against each other, with `topologyKey: kubernetes.io/hostname`': set({
        nodes: ['a', 'b', 'c'],
      }),
    },
  ],
  ['two on a node', { nodes: ['a', 'b', 'b'] }, ['pods-on-one-node']],
  [
    'no budget',
    { budgets: [] },
    ['no-disruption-budget'],
    { 'give the members one PodDisruptionBudget with `maxUnavailable: 1`': set({ budgets: [budget(ALL, 1)] }) },
  ],
  [
    'the budget of another cluster',
    { budgets: [budget({ matchLabels: { cluster: 'x' } }, 0)] },
    ['no-disruption-budget'],
  ],
  ['a budget that lets all go', { budgets: [budget(ALL, 3)] }, ['no-disruption-budget']],
  [
    'a budget for the leader',
    { budgets: [budget({ matchExpressions: [{ key: 'role', operator: 'In', values: ['master'] }] }, 0)] },
    [],
  ],
  [
    'an emptyDir',
    { volume: { emptyDir: {} } },
    ['data-on-emptydir rpo'],
    {
      'make a new cluster with a PersistentVolumeClaim, as a standby or from a backup, and move the clients': set({
        volume: { persistentVolumeClaim: { claimName: 'data' } },
      }),
    },
  ],
  ['a volume beside the data', { mountPath: '/pg' }, ['data-on-emptydir rpo']],
  ['a quick probe', { probe: { periodSeconds: 2 } }, ['short-liveness-probe']],
  [
    'a probe of /health',
    { probe: { httpGet: { path: '/health' } } },
    ['short-liveness-probe'],
    { "let the probe ask Patroni's `/liveness`, with a `periodSeconds` × `failureThreshold` of 20": PROBE },
  ],
  [
    'a probe by pg_isready',
    { probe: { httpGet: undefined, exec: { command: ['pg_isready'] } } },
    ['short-liveness-probe'],
  ],
  [
    "a probe of PostgreSQL's port",
    { probe: { httpGet: undefined, tcpSocket: { port: 'pg' } } },
    ['short-liveness-probe'],
  ],
  ["a probe of Patroni's port", { probe: { httpGet: undefined, tcpSocket: { port: 8008 } } }, []],
  ['a probe by curl', { probe: { httpGet: undefined, exec: { command: ['curl', 'localhost:8008/liveness'] } } }, []],
  [
    'a short grace period',
    { grace: 10 },
    ['short-grace-period'],
    { 'set `terminationGracePeriodSeconds: 90`': set({ grace: 90 }) },
  ],
])('the rules for pods, with %s', async (_title, pods, expected, steps) => {
  const { warnings } = (await audit(pods)).plan;
  const own = warnings.filter(({ about }) => /pod|budget|emptydir|liveness|grace/.test(about));
  expect(own.map(({ about, rulesOut }) => [about, rulesOut].filter(Boolean).join(' '))).toEqual(expected);
  const again = async (fixed: Pods) => (await audit(fixed)).plan.warnings;
  if (steps) await expectFixed({ rule: own[0]?.about ?? '', setup: pods, before: warnings, steps, audit: again });
});

it('has nothing more to fix once a probe stands in for the watchdog', async () => {
  const variation = { change: replace('mode: required', 'mode: off') };
  await expectFixed<Pods>({
    rule: 'no-watchdog',
    setup: { probe: { httpGet: undefined, tcpSocket: { port: 8008 } } },
    steps: {
      "give Patroni's container a liveness probe of `/liveness`, with a `periodSeconds` × `failureThreshold` of 20, and `terminationGracePeriodSeconds: 5` in the probe":
        PROBE,
    },
    // A probe only shortens the time with two primaries, so that warning stays, without a fix.
    audit: async (pods) =>
      (await audit(pods, variation)).plan.warnings.filter(({ about, fix }) => about !== 'no-watchdog' || fix),
  });
});

it.for([
  ['a probe', {}],
  ['no probe of Patroni', { httpGet: undefined, tcpSocket: { port: 8008 } }],
] as const)('gives asynchronous pods with %s the fix that leaves one primary', async ([, probe]) => {
  const noWatchdog = replace('mode: required', 'mode: off');
  const findState = ({ objectives }: AuditResult) => objectives.find(({ name }) => name === 'one-primary')?.state;
  const before = (await audit({ probe }, { change: all(noWatchdog, drop('synchronous_mode')) })).result;
  const after = (await audit({ probe }, { change: all(noWatchdog, drop('synchronous_mode_strict')) })).result;
  expect(before.runbook?.fixes[0]).toMatchObject({ misses: ['one-primary'], changes: ['`synchronous_mode: true`'] });
  expect([findState(before), findState(after)]).toEqual(['missed', 'unknown']);
});

it('does not forecast that pods meet an RTO, since their Services are not read', async () => {
  const { result } = await audit({}, undefined, { rtoMs: 600_000 });
  expect(objectiveCards(result, describeWorst)).toMatchObject([
    { value: 'at risk', note: expect.stringContaining('Service') as string },
    ...Array.from({ length: 3 }, () => ({ value: 'likely met' })),
  ]);
});

it("says what to do with a setting that the operator's resource lacks", async () => {
  const { result } = await audit({}, { change: drop('failsafe_mode') });
  for (const text of [renderRunbook(result), JSON.stringify(result.runbook?.steps)])
    expect(text).toMatch(/no field for.*patronictl edit-config/);
});

it('gives no command for pods, and no advice to replace pods without a warning of their lost data', async () => {
  const { result } = await audit({ volume: { emptyDir: {} }, grace: 5 }, { change: drop('failsafe_mode') });
  expect(result.runbook?.steps.map(({ text }) => text).join()).toContain('failsafe_mode: true');
  expect(
    [...(result.runbook?.steps ?? []), ...(result.runbook?.back ?? [])].flatMap(({ commands }) => commands),
  ).toEqual([]);
  expect(result.remedies).toMatchObject({ editConfig: null, patchCommand: null });
  const { fix } = result.warnings.find(({ rule }) => rule === 'short-grace-period') ?? {};
  expect(fix?.preconditions?.join()).toContain('erase the database');
});

it.for([
  ['a probe of /liveness', {}, /until the liveness probe has ended it, within 80 s$/, undefined],
  ['a probe with its own grace period', { terminationGracePeriodSeconds: 5 }, /within 55 s$/, undefined],
  [
    "a probe of Patroni's port",
    { httpGet: undefined, tcpSocket: { port: 8008 } },
    /commits hang$/,
    'liveness probe of',
  ],
] as const)('says what fences a hung leader with %s', async ([, probe, text, change]) => {
  const { result } = await audit({ probe }, { change: replace('mode: required', 'mode: off') });
  const warning = result.warnings.find(({ rule }) => rule === 'no-watchdog');
  expect(warning?.text).toMatch(text);
  expect(warning?.fix?.changes[0] ?? warning?.whyNoFix).toContain(change ?? 'would reset the whole node');
});
