import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatBounds } from '../../commands/campaign/format-measures.js';
import { valuesOf } from '../../commands/campaign/measures.js';
import { quantile, quantileInterval } from '../../commands/campaign/stats/quantile.js';
import { readCampaign } from '../../commands/campaign/store.js';
import { composeDirectory, packageRoot } from '../../core/paths.js';
import { duration } from '../../verdict/report/format.js';
import { scenarioJsonSchema } from '../../scenario/file/json-schema.js';
import { markdownTable } from './readme-sections.js';
import { referenceTables } from './scenario-reference.js';
import { storedRows, subjectIndex } from './subject-pages.js';
import { knownBugsTable } from './known-bugs.js';

const IN_README = [
  'leader-kill',
  'leader-network-loss',
  'switchover',
  'postmaster-kill',
  'patroni-freeze',
  'etcd-quorum-loss',
];

/** The generated sections that need no run, by page and name: reference tables, and copies of figures. */
export async function derivedSections(): Promise<Record<string, Record<string, string>>> {
  const { faults, expectations, settings } = referenceTables(JSON.parse(scenarioJsonSchema()));
  const baseline = await describeBaseline();
  return {
    'README.md': {
      scenario: quoteExample('yaml', 'audit', 'scenario.yaml'),
      test: quoteExample('ts', 'failover-tests', 'failover.test.ts'),
      results: readmeResults(),
    },
    'docs/results.md': { baseline, subjects: subjectIndex() },
    'docs/findings.md': { bugs: knownBugsTable() },
    'docs/scenarios.md': { faults, expectations },
    'docs/stacks.md': { settings },
  };
}

async function describeBaseline(): Promise<string> {
  const { cells } = await readCampaign(join(packageRoot(), 'reports', 'baseline.json'));
  const outages = cells.flatMap((cell) => valuesOf(cell, 'writeOutage'));
  const detections = cells.flatMap((cell) => valuesOf(cell, 'detection'));
  return (
    `When the leader dies, writes are down for **${duration(quantile(outages, 0.5))}** (median of ${outages.length} ` +
    `rounds, 95 % interval ${formatBounds(quantileInterval(outages, 0.5))}). ` +
    `Waiting for the leader key to expire takes ${duration(quantile(detections, 0.5))} of that.`
  );
}

function readmeResults(): string {
  const stored = storedRows();
  const rows = IN_README.map((name) => {
    const [, title = '', outages = '', leader = '', then = ''] = stored.get(name) ?? [];
    const longest = outages.replace(/; \d+ outages, .* in all/, '');
    return [
      title,
      `\`${name}\``,
      longest,
      [`the leader ${leader}`, /\*\*.*\*\*/.exec(then)?.[0]].filter(Boolean).join('; '),
    ];
  });
  return markdownTable(['what happens', 'scenario', 'longest write outage', 'outcome'], rows);
}

function quoteExample(language: string, ...path: string[]): string {
  return `\`\`\`${language}\n${readFileSync(join(composeDirectory(), 'examples', ...path), 'utf8')}\`\`\``;
}
