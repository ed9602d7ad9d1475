import { expect, it } from 'vitest';
import { listFormerLogs } from '../../../src/history/upgrade-names.js';
import { parseScenario } from '../../../src/scenario/file/load.js';
import { judge } from '../../../src/verdict/judge/judge.js';
import { renderHtml } from '../../../src/verdict/report/run-document.js';
import { readStoredRun } from './stored.js';

it("shows only the members' names for a run that had the keys, and links to its logs by those", async () => {
  const run = readStoredRun('haproxy-two-ports/leader-kill');
  const { scenario } = await parseScenario(run.scenario, 'scenario.yaml', { hasRun: true });
  const { nodeNames = {} } = scenario.stack;
  const logFiles = listFormerLogs(nodeNames);
  const page = renderHtml({ ...judge(scenario, run.events), logFiles }, run.events, {
    beside: Object.values(logFiles),
  });
  expect(page.match(/.{0,40}(?<!logs\/)patroni\d.{0,20}/g)).toBeNull();
  expect(page).toMatch(new RegExp(`href="logs/patroni2\\.log">[^<]*${nodeNames['patroni2']}`));
});
