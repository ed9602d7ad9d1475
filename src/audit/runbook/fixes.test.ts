import { expect, it } from 'vitest';
import { renderRunbook, renderScript } from '../report/runbook.js';
import { above, all, drop, replace, type Change } from '../../rules/testing/sample.js';
import { auditStatically } from '../testing/static-audit.js';

const CTL = 'patronictl -c /etc/patroni/patroni.yml';
const UNFENCED = all(drop('synchronous_mode'), replace('mode: required', "mode: 'off'"));
const USUAL_TIMERS = drop('ttl|loop_wait|retry_timeout');

async function audit(change: Change, rtoMs = 60_000) {
  const result = await auditStatically({ change, objectives: { rtoMs } });
  const steps = result.runbook?.fixes.flatMap(({ plainSteps = [] }) => plainSteps) ?? [];
  return { result, steps, commands: steps.flatMap(({ command }) => command ?? []) };
}

it('opens with the fix for the RTO, its precondition and its command, and leaves the script to another file', async () => {
  const { result, commands } = await audit(all(UNFENCED, USUAL_TIMERS, drop('failsafe_mode|primary_start_timeout')));
  const lines = renderRunbook(result)?.split('\n') ?? [];
  expect(lines.slice(0, 8).join('\n')).toMatch(/RTO 60 s.*Needs:.*Cost:.*edit-config -s failsafe_mode=true`/s);
  expect(commands).toEqual([
    `${CTL} edit-config -s failsafe_mode=true`,
    'systemctl show -p KillMode patroni.service',
    'if ! test -e /dev/watchdog; then modprobe softdog; fi; chown postgres /dev/watchdog',
    `${CTL} edit-config -s loop_wait=4`,
    `${CTL} pause --wait`,
    'systemctl restart patroni.service',
    "find /proc/[0-9]*/fd -ignore_readdir_race -lname '/dev/watchdog*'",
    `${CTL} resume --wait`,
  ]);
  for (const command of commands) expect(lines.slice(0, 24).join('\n')).toContain(command);
  expect(lines.join('\n')).not.toContain('$saved');
  expect(renderScript(result)).toMatch(/Before you begin.*step 2 &&.*Rollback/s);
});

it('first makes the change that a fix calls for', async () => {
  const { steps } = await audit(all(drop('failsafe_mode'), above('listen: 0.0.0.0:8008', 'allowlist: [127.0.0.1]')));
  expect(JSON.stringify(steps)).toMatch(/restapi\.allowlist.*HUP.*failsafe_mode=true/);
});

it('keeps failsafe mode before the short timers that count on it', async () => {
  const { commands } = await audit(all(USUAL_TIMERS, drop('failsafe_mode')), 30_000);
  expect(commands.join()).toMatch(/failsafe_mode=true.*ttl=20/);
});
