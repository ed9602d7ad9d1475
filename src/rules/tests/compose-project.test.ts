import { describe, expect, it } from 'vitest';
import { composeVersionOfCommand } from '../../infra/setup/compose-plugin.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput } from '../../deployment/input/input.js';
import { planAudit } from '../../audit/plan/plan.js';
import { composeProject, OWN_REWIND } from '../testing/compose-project.js';
import { expectFixed } from '../testing/make-fix.js';
import { all, replace, type Change } from '../testing/sample.js';
import { writeStatically } from '../../audit/testing/static-audit.js';

const REQUIRED = replace('scope: shop', '$&\nwatchdog:\n  mode: required');

async function audit(change: Change = all()) {
  const options = { paths: [writeTree(composeProject(change))] };
  return writeStatically(await planAudit(await readInput(options), { rtoMs: 60_000 }), options);
}

describe.skipIf((await composeVersionOfCommand()) === null)('a Compose project', { timeout: 60_000 }, () => {
  it('is not told to require a watchdog that its containers lack', async () => {
    const { result, patch } = await audit();
    expect(patch).toContain('failsafe_mode');
    expect(JSON.stringify([patch, result.runbook?.steps])).not.toContain('watchdog');
    expect(result.warnings.find(({ rule }) => rule === 'no-watchdog')?.whyNoFix).toContain('Do not require');
  });

  it('fails with a required watchdog, unless it passes a device', async () => {
    const [without, given] = [
      await audit(REQUIRED),
      await audit(all(REQUIRED, replace('user: postgres', 'privileged: true'))),
    ];
    const findRules = ({ result }: typeof given): unknown => result.objectives.flatMap((one) => one.ruledOutBy ?? []);
    expect([findRules(without), findRules(given)]).toEqual([
      ['watchdog-device', 'small-dcs', 'no-failsafe'],
      ['small-dcs', 'no-failsafe'],
    ]);
  });

  it('gets commands of Compose, with its services and their paths', async () => {
    const { result } = await audit(OWN_REWIND);
    const { steps = [], back = [] } = result.runbook ?? {};
    const [forth, undo] = [steps, back].map((way) => way.flatMap(({ commands }) => commands).join('\n'));
    expect(forth).toMatch(/docker compose -f \S+compose.yaml "\$@"/);
    expect(forth).toContain('on pg-left patronictl -c /etc/node.yml');
    expect(forth).toMatch(/keep_inode \S+left.yml.*right\) hang_up pg-right/s);
    expect(forth).toMatch(/^replaced\(\).* cmp -s - \S+right.yml.after-/m);
    expect(undo).toMatch(/restore localhost \S+left.yml.*hang_up pg-right/s);
    expect(`${forth}${undo}`).not.toMatch(/\bssh\b|systemctl|recreate/);
  });

  it('has a container replaced for a variable, without a pause', async () => {
    const variable = 'environment: { PATRONI_RESTAPI_CONNECT_ADDRESS: "127.0.0.1:8008" }';
    const { result } = await audit(replace('pg-right:\n', `$&    ${variable}\n`, 'compose.yaml'));
    const forth = result.runbook?.steps.flatMap(({ commands }) => commands).join('\n');
    expect(forth).toMatch(/hand_over right &&\nrecreate pg-right/);
    expect(forth).not.toContain('pause --wait');
  });

  it('gets no commands where a service has several containers', async () => {
    const { result } = await audit(replace('pg-right:\n', '$&    scale: 2\n', 'compose.yaml'));
    expect(result.runbook?.steps.flatMap(({ commands }) => commands)).toEqual([]);
    expect(result.runbook?.steps.length).toBeGreaterThan(0);
  });

  it('can lead again once it does not require one', () =>
    expectFixed<Change>({
      rule: 'watchdog-device',
      setup: all(REQUIRED, replace('ttl: 30', '$&\n    synchronous_mode: true')),
      audit: async (change) => warningsOf(await readInput({ paths: [writeTree(composeProject(change))] }), {}),
      steps: {
        'set `mode: automatic` under watchdog on left and right, and restart Patroni there': (change) =>
          all(change, replace('mode: required', 'mode: automatic')),
      },
    }));
});
