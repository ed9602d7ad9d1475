import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { REFERENCE } from '../../cluster/procedures/expand.js';
import type { Evidence } from '../../cluster/procedures/procedure.js';
import { PROCEDURES } from '../../cluster/procedures/registry.js';
import { packageRoot } from '../../core/paths.js';
import { PROBLEMS } from '../../rules/registry.js';
import { fileOfScenario, loadScenarios } from '../../scenario/file/find.js';
import { tableRows } from '../tables/readme-sections.js';
import { sourceFiles } from './sources.js';

const TRIALS = join(packageRoot(), 'src/dev/trials');
/** Steps that an on-call text may only refer to. */
const CHANGES =
  /\breinit|failover --candidate|kill -|pg_ctl|edit-config|patronictl (pause|resume)|power\b.* off\b|\b(set|turn|raise|lower|drop|delete|remove|tag|rebuild) (?!files in pg_wal|than)/i;

const readYaml = (file: string) => parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
const scenarios = await loadScenarios();
const acts = scenarios.map(({ file, scenario }) => {
  const { act } = readYaml(file);
  return { name: scenario.name, act: typeof act === 'string' ? act : '' };
});
const evidence = [...PROCEDURES].flatMap(([name, { tried }]) => tried.map((one) => ({ name, one })));

function findFile(one: Exclude<Evidence, { rule: string }>): string {
  return 'trial' in one ? join(TRIALS, `${one.trial}.yaml`) : (fileOfScenario(one.scenario) ?? one.scenario);
}

function listReferences(text: string): string[] {
  return [...text.matchAll(REFERENCE)].map(([, , name = '']) => name);
}

const inFiles = evidence.flatMap(({ name, one }) => ('rule' in one ? [] : [{ name, one }]));
const inRules = evidence.flatMap(({ name, one }) => ('rule' in one ? [{ name, rule: one.rule }] : []));

it.each(inRules)('$name is the fix of $rule, which an audit makes by itself', ({ rule }) => {
  const page = readFileSync(join(packageRoot(), 'docs/reference/rules.md'), 'utf8');
  const row = tableRows(page).find(([name]) => name?.includes(`\`${rule}\``));
  expect(PROBLEMS.map(({ name }) => name)).toContain(rule);
  expect(row?.at(-1)).toMatch(/^(?!by hand)./);
});

it.each(inFiles)('$name is carried out by the scenario that it names', ({ one }) => {
  const { stack, load, clients, steps } = readYaml(findFile(one));
  expect(stringify({ stack, load, clients, steps }, { lineWidth: 0 })).toContain(one.has);
});

it('every trial is a valid scenario, and the evidence of a procedure', async () => {
  const cited = new Set(evidence.flatMap(({ one }) => ('trial' in one ? [one.trial] : [])));
  const trials = await loadScenarios(TRIALS);
  expect(trials.map(({ scenario }) => scenario.name).toSorted()).toEqual([...cited].toSorted());
  expect(trials).toHaveLength(readdirSync(TRIALS).length);
});

it('on-call texts, remedies and hazards refer to all procedures, and to no others', () => {
  const sources = sourceFiles().filter(({ path }) => !/\.test\.ts$|cluster\/procedures\//.test(path));
  const findings = readFileSync(join(packageRoot(), 'docs/reference/findings.md'), 'utf8');
  const named = [
    ...acts.flatMap(({ act }) => listReferences(act)),
    ...sources.flatMap(({ text }) => listReferences(text)),
    ...[...findings.matchAll(/procedures\.md#([a-z-]+)/g)].map(([, name = '']) => name),
  ];
  expect([...new Set(named)].toSorted()).toEqual([...PROCEDURES.keys()].toSorted());
});

it('no on-call text spells out a step that changes the cluster', () => {
  const spelled = acts.filter(({ act }) => CHANGES.test(act.replaceAll(REFERENCE, '')));
  expect(spelled).toEqual([]);
});
