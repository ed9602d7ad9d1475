import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { parseScenario } from '../../scenario/file/load.js';
import { readInput } from '../../deployment/input/input.js';
import { Knowledge } from '../findings/knowledge.js';
import { planAudit } from '../plan/plan.js';
import type { RunbookStep } from '../result.js';
import { CASES } from '../../rules/testing/cases.js';
import {
  above,
  all,
  drop,
  OBJECTIVES,
  replace,
  SECRET,
  writeCluster,
  type Variation,
} from '../../rules/testing/sample.js';
import { changedTrial, prepareChanged, prepareRehearsal } from './change.js';
import { listLastingParameters } from '../../run/steps/change.js';
import { chooseAllFixes } from '../testing/static-audit.js';

const NO_WATCHDOG = CASES['watchdog-default'].change;

async function runbookOf(variation: Variation) {
  const plan = await planAudit(
    await readInput(writeCluster(mkdtempSync(join(tmpdir(), 'runbook-')), variation)),
    OBJECTIVES,
  );
  const known = new Knowledge(chooseAllFixes(plan));
  const { runbook } = await known.conclude('audit.patch');
  assert(runbook);
  const commands = runbook.steps.flatMap((step) => step.commands).join('\n');
  return { ...runbook, plan, commands, change: await known.change() };
}

/** Without the checks that every runbook has. */
function order(steps: readonly RunbookStep[]): string {
  return steps
    .flatMap(({ operation }) => operation?.do ?? [])
    .filter((name) => !/members|settings|routes/.test(name))
    .join(' ');
}

describe('a runbook', () => {
  it('restarts a paused Patroni for a watchdog, and reloads it for no other fix', async () => {
    const { steps, commands } = await runbookOf({ change: all(NO_WATCHDOG, CASES['hba-lacks-rewind'].change) });
    expect(order(steps)).toBe('add-watchdog copy-patroni pause restart-patroni verify-device resume verify-watchdog');
    expect(commands).toMatch(/diff .*chown postgres.*\npatch .*cmp .*replace db1 .*patronictl -c \S+ pause --wait/s);
  });

  it('opens the allowlist before failsafe_mode, and closes it afterwards in the rollback', async () => {
    const { steps, back, fixes } = await runbookOf({
      change: all(CASES['allowlist-blocks-failsafe'].change, drop('failsafe_mode')),
    });
    expect(order(steps)).toBe('copy-patroni reload-patroni edit-config');
    expect(order(back)).toBe('edit-config copy-patroni reload-patroni');
    expect(fixes.map(({ isCalledFor }) => isCalledFor)).toEqual([false, true]);
    expect(back[2]?.operation).toEqual({ do: 'edit-config', set: ['failsafe_mode=null'] });
  });

  it('pauses in the DCS behind an allowlist', async () => {
    const { commands } = await runbookOf({ change: all(NO_WATCHDOG, CASES['allowlist-blocks-failsafe'].change) });
    expect(commands).toContain('-s pause=true');
  });

  it('does not pause a paused cluster', async () => {
    const { steps } = await runbookOf({ change: all(NO_WATCHDOG, CASES.paused.change) });
    expect(order(steps)).toBe('confirm add-watchdog copy-patroni restart-patroni verify-device resume verify-watchdog');
  });

  it("restarts the replicas before the leader, under the user's scope", async () => {
    const { commands } = await runbookOf({
      change: all(CASES['rewind-without-hints'].change, replace('scope: shop', 'scope: a;b')),
    });
    expect(commands).toMatch(/wal_log_hints="on".*restart 'a;b' --role replica.*restart 'a;b' --role leader/s);
  });

  it('gives each patronictl the group of a Citus cluster', async () => {
    const citus = above('scope', 'citus: { group: 1, database: shop }');
    const { commands, back } = await runbookOf({
      change: all(citus, NO_WATCHDOG, CASES['rewind-without-hints'].change),
    });
    const calls = [commands, ...back.flatMap((step) => step.commands)].join('\n').match(/patronictl -c .*/g) ?? [];
    expect(calls.filter((call) => call.includes(' restart shop '))).toHaveLength(4);
    expect(calls.filter((call) => !call.includes('--group 1'))).toEqual([]);
    expect(commands).toContain(`belongs db2 '"scope": "shop"' '"name": "db2"'`);
  });

  it("never copies one node's file to another", async () => {
    const { commands, steps } = await runbookOf({ change: NO_WATCHDOG, nodes: 1 });
    expect(commands.match(/replace \w.*/g)).toEqual([expect.stringMatching(/^replace db1 .*db1.yml/)]);
    expect(steps.map(({ text }) => text).join()).toMatch(/edit by hand .*mode: required.*file was not audited/);
  });

  it("prints the user's pg_hba, and keeps its addresses from the twin", async () => {
    const { commands, change } = await runbookOf(CASES['hba-dynamic']);
    expect(commands).toMatch(/postgresql.pg_hba=.*192.0.2.11/);
    expect(JSON.stringify(change.operations)).not.toContain('192.');
  });

  it('prints no pg_hba that holds a password, and leaves that edit to the user', async () => {
    const ldap = replace('host all all all md5', `$&\n      - host a b all ldap ldapbindpasswd=${SECRET}`);
    const { steps, fixes } = await runbookOf({ change: all(CASES['hba-dynamic'].change, ldap) });
    expect([steps, fixes[0]?.leftOut]).toEqual([[], 'you have to make it by hand']);
  });

  it('checks the device before it resumes a paused cluster that has a watchdog already', async () => {
    expect(order((await runbookOf(CASES.paused)).steps)).toBe('confirm verify-device resume');
  });

  it('restarts the leader first in the rollback, where a limit falls again', async () => {
    const { back } = await runbookOf(CASES['rewind-without-hints']);
    expect(order(back)).toBe('edit-config restart-leader restart-replicas');
  });

  it('has no steps for a new member of the DCS', async () => {
    const { steps, fixes } = await runbookOf(CASES['etcd-env-one-member']);
    expect([steps, fixes[0]?.leftOut]).toEqual([[], 'you have to make it by hand']);
  });
});

it('a rehearsal does not expect the old value of a parameter that its fix replaces', async () => {
  const byHand = above('wal_log_hints', "synchronous_standby_names: '*'");
  const { plan, change } = await runbookOf({ change: all(drop('synchronous_mode'), byHand) });
  const rehearsal = await prepareRehearsal(plan, change, {});
  const { synchronous_standby_names: replaced, ...others } = rehearsal.settings.passThrough?.postgresql ?? {};
  expect([replaced, listLastingParameters(rehearsal)]).toEqual(['*', others]);
});

describe('a drill after the runbook', () => {
  it('is stored with the twin that lacks the fix, and hits the same node', async () => {
    const { plan, change } = await runbookOf(CASES['watchdog-two-off']);
    const drill = plan.drills.find(({ name }) => name === 'patroni-freeze');
    assert(drill);
    const text = stringify((await prepareChanged(plan, change, changedTrial(change, drill), {})).scenario);
    const { scenario } = await parseScenario(text, 'scenario.yaml', { suite: plan.input.stack.suite });
    const stacks = [scenario.change?.before, scenario.stack];
    expect(stacks.map((stack) => stack?.layout?.nodes['patroni2']?.watchdog?.mode)).toEqual(['off', 'required']);
    expect(scenario.stack.firstLeader).toBe('patroni2');
    await expect(parseScenario(text, 'scenario.yaml', { suite: 'bookworm' })).rejects.toThrow(
      /scenario.yaml:\d+:1: expected no option/,
    );
  });
});
