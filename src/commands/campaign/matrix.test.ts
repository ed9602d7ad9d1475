import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import type { StackContext } from '../../scenario/file/check.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { loadTopology } from '../../cluster/topology/topology.js';
import { SETTING_ROWS } from '../../cluster/components/settings-table.js';
import { formatBytes } from '../../core/units.js';
import { parseMatrixValue } from '../request/matrix-option.js';
import { alignCells, matrixAsText, matrixFromText, parseMatrix, planCells } from './matrix.js';

let context: StackContext;
let scenario: Scenario;

beforeAll(async () => {
  context = { topology: await loadTopology('haproxy'), profile: await loadProfile('fast') };
  ({ scenario } = await scenarioFrom({
    name: 'by-hand',
    title: 'By hand',
    stack: { settings: { haproxyFall: 3 } },
    steps: [{ fault: 'kill', target: 'leader', hold: 'until-failover' }],
    expect: { leader: 'changes', writeOutage: 'any' },
  }));
});

describe('--matrix', () => {
  it('makes every combination, on top of what the scenario sets', () => {
    const cells = planCells(scenario, parseMatrix(['ttl=20,30', 'loop_wait=2,10']), context);
    expect(cells.map(({ name }) => name)).toEqual([
      'ttl=20 loop_wait=2',
      'ttl=20 loop_wait=10',
      'ttl=30 loop_wait=2',
      'ttl=30 loop_wait=10',
    ]);
    expect(cells[1]?.chosen).toEqual({ ttl: 20, loopWait: 10 });
    expect(cells[1]?.settings).toMatchObject({ ttl: 20, loopWait: 10, haproxyFall: 3, retryTimeout: 3 });
    expect(cells[1]?.scenario.stack.settings).toEqual({ ttl: 20, loopWait: 10, haproxyFall: 3 });
  });

  it("gives a round, or a worker's run, the tags and the settings that each member has in a run alone", async () => {
    const stack = {
      ...scenario.stack,
      nodeNames: { patroni1: 'db1', patroni2: 'db2', patroni3: 'db3' },
      tags: { patroni3: { nofailover: true } },
      local: { patroni2: { parameters: { work_mem: '8MB' } } },
    };
    const [cell] = planCells({ ...scenario, stack }, [], context);
    expect(cell?.settings.passThrough).toMatchObject({ tags: { db3: { nofailover: true } }, local: { db2: {} } });
    expect(cell?.settings).toEqual((await resolveStack(stack)).settings);
  });

  it('reads texts, switches and the names of scenario files', () => {
    expect(parseMatrix(['haproxyInter=1s,3s', 'synchronous_mode=false,true'])).toEqual([
      { name: 'haproxyInter', values: ['1s', '3s'], labels: ['1s', '3s'] },
      { name: 'synchronousMode', values: [false, true], labels: ['false', 'true'] },
    ]);
    const dimensions = parseMatrix(['haproxy_rw_check=OPTIONS /primary,GET /master', 'ttl=25']);
    expect(matrixFromText(matrixAsText(dimensions))).toEqual(dimensions);
  });

  it.each([
    ['synchronous_mode=on,off,quorum', 'synchronousMode', [true, false, 'quorum']],
    ['failsafe_mode=OFF,on', 'failsafeMode', [false, true]],
    ['ttl=20 s,30s', 'ttl', [20, 30]],
    ['haproxy_inter=0.5 s,3 s,1.001 s', 'haproxyInter', ['500ms', '3s', '1001ms']],
    ['haproxy_on_marked_down=none,shutdown-sessions', 'haproxyOnMarkedDown', ['', 'shutdown-sessions']],
    [
      `maximum_lag_on_syncnode=off,${[0, 512, 2 ** 20].map(formatBytes).join()}`,
      'maximumLagOnSyncnode',
      [-1, 0, 512, 2 ** 20],
    ],
  ] as const)('takes the values as reports print them: %s', (item, name, values) => {
    const dimensions = parseMatrix([item]);
    expect(planCells(scenario, dimensions, context).map(({ settings }) => settings[name])).toEqual(values);
    expect(matrixFromText(matrixAsText(dimensions))).toEqual(dimensions);
  });

  it('reads a stored label as the value that it names', async () => {
    const amount = fc.nat(100_000).map((number) => number / 1000);
    const time = fc.tuple(amount, fc.constantFrom('', 's', ' s', 'ms', ' min', 'm')).map((parts) => parts.join(''));
    const texts = fc.oneof(time, fc.constantFrom('on', 'Off', 'none', 'true'), fc.string());
    const property = fc.property(texts, fc.constantFrom(...SETTING_ROWS), (text, [, { unit }]) => {
      const read = parseMatrixValue(text, unit);
      expect(parseMatrixValue(read.label, unit)).toEqual(read);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });

  it("gives a worker the campaign's cells, although jsonb puts short keys first", () => {
    const own = planCells(scenario, parseMatrix(['synchronous_mode=on,off', 'ttl=20,30']), context);
    const planned = planCells(
      scenario,
      matrixFromText({ ttl: ['20', '30'], synchronous_mode: ['on', 'off'] }),
      context,
    );
    expect(own[1]?.name).toBe('synchronous_mode=on ttl=30');
    expect(alignCells(planned, own)).toEqual(own);
  });

  it('is one cell without a name where there is none', () => {
    expect(planCells(scenario, [], context)).toMatchObject([{ name: '', chosen: {}, settings: { ttl: 20 } }]);
  });

  it.each([
    ['ttl', 'expected a setting with its values, name=value,value, got ttl'],
    ['tll=20', /expected a setting, got tll: did you mean ttl\?/],
    ['ttl=10,30', /^ttl=10: expected at least 20: Patroni runs a shorter ttl as 20 s.*got 10$/],
    ['synchronous_mode=on,true', 'expected different values, got one twice'],
    ['ttl=off', /^ttl=off: expected whole seconds/],
    ['ttl=20.5s', /^ttl=20.5s: expected whole seconds, without a unit/],
    ['ttl=', /^ttl=: expected whole seconds/],
    ['haproxy_inter=1', /expected a time as HAProxy writes it/],
    ['ttl=20,20', 'ttl=20,20: expected different values, got one twice'],
  ])('refuses %s and says why', (item, message) => {
    expect(() => parseMatrix([item])).toThrow(message);
  });

  it('refuses a setting that is given twice, under whatever name, and tells all that is wrong', () => {
    expect(() => parseMatrix(['loop_wait=1', 'loopWait=2'])).toThrow('expected each setting once, got loop_wait again');
    expect(() => parseMatrix(['x', 'ttl=1'])).toThrow(/got x\nttl=1: expected at least 20/);
  });

  it('refuses a combination that Patroni would change, by name and with what would become of it', () => {
    const plan = () => planCells(scenario, parseMatrix(['ttl=20,30', 'loop_wait=2,15']), context);
    expect(plan).toThrow(
      /^ttl=20 loop_wait=15: expected loop_wait \+ 2 × retry_timeout ≤ ttl, got 15 \+ 2 × 3 = 21 > 20: set ttl to at/,
    );
    expect(plan).toThrow(/ 21 > 20: set ttl to at least 21, or Patroni would run loop_wait as 14/);
    expect(plan).not.toThrow(/ttl=30 loop_wait=15/);
  });
});
