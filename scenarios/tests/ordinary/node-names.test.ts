import { expect, it } from 'vitest';
import type { NodeNames } from '../../../src/core/node-names.js';
import { parseScenario } from '../../../src/scenario/file/load.js';
import { judge } from '../../../src/verdict/judge/judge.js';
import { toHtml } from '../../../src/verdict/report/document/html.js';
import { renderJUnit } from '../../../src/verdict/report/junit.js';
import { initialLiveState, noPlan, plainReporter, reduceLive, renderLive } from '../../../src/verdict/report/live.js';
import { renderHtml, renderMarkdown } from '../../../src/verdict/report/run-document.js';
import { indexPage } from '../../../src/verdict/report/run-index/page.js';
import { readStoredRun } from './stored.js';

const run = readStoredRun('haproxy-two-ports/leader-kill');
const beside = ['logs/patroni1.log', 'logs/patroni2.log', 'logs/patroni3.log'];

/** All that a person reads of a real run whose nodes have these names, without the legend. */
async function drawAll(nodeNames: NonNullable<NodeNames>): Promise<Record<string, string>> {
  const { scenario } = await parseScenario(run.scenario, 'scenario.yaml', { hasRun: true });
  const result = judge({ ...scenario, stack: { ...scenario.stack, nodeNames } }, run.events);
  const state = run.events.reduce(reduceLive, initialLiveState({ ...noPlan(), nodeNames }));
  const texts = {
    page: renderHtml(result, run.events, { beside }),
    markdown: renderMarkdown(result, run.events),
    index: toHtml(indexPage([{ path: 'run', hasReport: true, result }], {})),
    junit: renderJUnit([result]),
    lines: run.events.map(plainReporter({ nodeNames, verbose: true })).join('\n'),
    view: renderLive(state, 200, false),
  };
  return Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [name, text.replace(/In the log files and the history, [^.]*/, '')]),
  );
}

it("shows only the user's names, and links to the logs by ours", async () => {
  const texts = await drawAll({ patroni1: 'alphabe1', patroni2: 'alphabe2', patroni3: 'alphabe3' });
  for (const [name, text] of Object.entries(texts))
    expect(text.match(/.{0,40}(?<!logs\/)patroni\d.{0,20}/g), name).toBeNull();
  expect(texts['page']).toMatch(/href="logs\/patroni2\.log">[^<]*alphabe2/);
});

it('translates names that are like ours exactly once', async () => {
  const plain = await drawAll({ patroni1: 'alphabe2', patroni2: 'alphabe3', patroni3: 'alphabe1' });
  const alike = await drawAll({ patroni1: 'patroni2', patroni2: 'patroni3', patroni3: 'patroni1' });
  const listNames = (text = ''): string[] => (text.match(/(?<=patroni|alphabe)\d/g) ?? []).toSorted();
  for (const name of Object.keys(plain)) expect(listNames(alike[name]), name).toEqual(listNames(plain[name]));
});
