import { assert, describe, expect, it } from 'vitest';
import { CASES } from '../../rules/testing/cases.js';
import { listAddedLines } from '../testing/added-lines.js';
import { auditSite, sample } from '../testing/mock-site.js';
import { all, drop, replace, SECRET, type Change } from '../../rules/testing/sample.js';
import { auditStatically, formsOf } from '../testing/static-audit.js';

const STATS_PORT = replace(/$/g, '\nlisten stats\n    bind *:7000\n    mode http\n    stats enable\n', 'haproxy.cfg');

/** Beside each mistake there is one whose fix is always safe. */
async function audit(change: Change) {
  const audited = await auditSite(sample({ change: all(change, drop('failsafe_mode')) }));
  const { runbook, remedies } = audited.result;
  assert(runbook);
  return { ...audited, ...runbook, remedies, added: listAddedLines(audited.safePatch) };
}

describe('audit.patch', () => {
  it.for([
    ['watchdog-default', 'mode: required'],
    ['socket-in-data-dir', '/run/postgresql'],
    ['postgres-listens-on-loopback', '0.0.0.0:5432'],
    ['nofailover-everywhere', 'nofailover: false'],
    ['no-slots', 'use_slots: true'],
    ['haproxy-maxconn', 'maxconn 190'],
    ['haproxy-wrong-address', '192.0.2.13:5432'],
    ['haproxy-checks-postgres', 'port 8008'],
    ['hba-rejects-first', '- host'],
    ['paused', 'pause: false'],
  ] as const)('lacks the fix of %s, which only the runbook makes', async ([name, line]) => {
    const { added, patch, remedies } = await audit(CASES[name].change);
    expect(added).toEqual(['failsafe_mode: true']);
    expect(patch).toContain(line);
    expect(remedies.editConfig?.match(/ -s \S+/g)).toEqual([' -s failsafe_mode=true']);
    expect(remedies.byHand.join()).toContain('has to be checked first');
  });

  it.for([
    ['rest-loopback', 'connect_address'],
    ['hba-lacks-node', '- host replication'],
    ['haproxy-lacks-node', 'server db'],
    ['haproxy-short-timeouts', 'timeout'],
  ] as const)('has the fix of %s, whose preconditions the files show', async ([name, line]) => {
    const { added, steps } = await audit(all(CASES[name].change, STATS_PORT));
    expect(added.join('\n')).toContain(line);
    expect(steps.filter(({ operation }) => operation?.do === 'confirm')).toEqual([]);
  });

  it('lacks a line at the end of a file, which a second `patch` would add again', async () => {
    const { added, patch } = await audit(CASES['haproxy-lacks-node'].change);
    expect([added, patch]).toEqual([['failsafe_mode: true'], expect.stringMatching(/^\+ +server db/m)]);
  });

  it('has no half of a fix', async () => {
    const change = replace('ttl: 20', `ttl: 60 # ${SECRET}`);
    const { safePatch, patch, result } = await auditSite(sample({ change, objectives: { rtoMs: 28_000 } }));
    expect([safePatch, patch]).toEqual([null, expect.stringContaining('retry_timeout')]);
    expect(result.runbook?.fixes[0]?.notInPatch).toBe('no patch can make all of it');
  });
});

describe('the runbook', () => {
  it('stops for what only a person can check, before it changes anything', async () => {
    const { steps, result } = await audit(CASES['socket-in-data-dir'].change);
    expect(steps[3]?.text).toMatch(/For `socket-in-data-dir`: PostgreSQL may write to .* run `allow 5`/);
    expect(steps[3]?.commands.join()).toContain('by_hand 5');
    expect(steps[4]?.commands.join()).toContain('runbook.patch');
    expect(formsOf(result)[1]).toContain('not in audit.patch');
  });

  it('checks a watchdog by itself', async () => {
    const { steps } = await audit(CASES['watchdog-default'].change);
    expect(steps[3]?.commands.join()).toContain('test -w /dev/watchdog');
  });

  it('turns pg_rewind on in a release that fails to rewind in one case, and names that', async () => {
    const { runbook } = await auditStatically({ change: drop('use_pg_rewind') }, { running: { patroni: '4.0.7' } });
    const fix = runbook?.fixes.find(({ rule }) => rule === 'no-rewind');
    expect(fix).toMatchObject({ leftOut: undefined, cost: expect.stringContaining('never rewound') as string });
    expect(runbook?.steps.flatMap(({ commands }) => commands).join()).toContain('use_pg_rewind=true');
  });

  it('does not turn on strict mode in a release in which writes may then never resume', async () => {
    const { runbook } = await auditStatically(CASES['not-strict'], { running: { patroni: '3.0.2' } }, ['not-strict']);
    expect(runbook?.fixes.find(({ rule }) => rule === 'not-strict')?.leftOut).toContain('strict-leader-kill');
  });
});
