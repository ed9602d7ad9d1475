import { join } from 'node:path';
import type { Command } from 'commander';
import { formatBounds } from '../../campaign/format-measures.js';
import { valuesOf } from '../../campaign/measures.js';
import { quantile, quantileInterval } from '../../campaign/stats/quantile.js';
import { readCampaign } from '../../campaign/store.js';
import { program } from '../../cli/program.js';
import { packageRoot } from '../../core/paths.js';
import { duration } from '../../report/format.js';
import { scenarioJsonSchema } from '../../scenario/json-schema.js';
import { markdownTable, tableRows } from './readme-sections.js';
import { referenceTables } from './scenario-reference.js';
import { readSection, RESULTS_PAGE } from './write-page.js';
import { knownBugsTable } from './known-bugs.js';

const IN_README = [
  'leader-kill',
  'postmaster-kill',
  'switchover',
  'leader-stop',
  'leader-network-loss',
  'leader-network-loss-production',
  'patroni-kill',
  'patroni-freeze',
  'etcd-quorum-loss',
];

/** The generated sections that need no run, by page and name: reference tables, and copies of figures. */
export async function derivedSections(): Promise<Record<string, Record<string, string>>> {
  const { faults, expectations, settings } = referenceTables(JSON.parse(scenarioJsonSchema()));
  const baseline = await describeBaseline();
  return {
    'README.md': { baseline, results: readmeResults() },
    [RESULTS_PAGE]: { baseline },
    'docs/commands.md': {
      options: program(() => undefined)
        .commands.map(describeCommand)
        .join('\n\n'),
    },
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
  const table = readSection(RESULTS_PAGE, 'results').replaceAll('](../', '](');
  const [head = [], ...rows] = tableRows(table).map((cells) => cells.slice(0, 5));
  const rowsOf = (name: string): string[][] => rows.filter(([link]) => link?.includes(`\`${name}\``));
  const loaded = (name: string): string => rowsOf(`loaded-${name}`)[0]?.[2] ?? '';
  return markdownTable(
    head.toSpliced(3, 0, 'loaded'),
    IN_README.flatMap((name) => rowsOf(name).map((cells) => cells.toSpliced(3, 0, loaded(name)))),
  );
}

function describeCommand(command: Command): string {
  const help = command.createHelp();
  const rows = command.options
    .filter(({ hidden }) => !hidden)
    .map((option) => [`\`${option.flags}\``, help.optionDescription(option).replace(' (default: false)', '')]);
  return `### ${command.name()}\n\n${markdownTable([`\`${command.name()} ${command.usage()}\``, command.description()], rows)}`;
}
