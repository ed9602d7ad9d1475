import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { assert, expect, it } from 'vitest';
import type { Warning } from '../../rules/rule.js';
import { listTexts } from '../../deployment/fix.js';
import { warningsOf } from '../../rules/weigh/configuration.js';
import type { Input } from '../../deployment/input/input.js';
import { combineFixes } from '../patch/combine-fixes.js';
import { describeEdit, placeOf } from '../../deployment/input/places.js';
import type { Runbook } from '../result.js';
import { CASES, type Case } from '../../rules/testing/cases.js';
import { auditSite, expectPasted, readSite, sample } from '../testing/mock-site.js';
import { SECRET } from '../../rules/testing/sample.js';
import { essenceOf, expectUsersPage } from '../testing/static-audit.js';

function expectWarnings(one: Case, input: Input, warnings: Warning[]): void {
  expect(warnings.map(({ about }) => about)).toEqual(one.rules);
  for (const { title } of warnings) expect(title).toMatch(/^.{9,59}[^.]$/);
  if (!warnings[0]) return;
  const { text, fix, cause, rulesOut } = warnings[0];
  assert(fix?.edits[0]);
  const said = [
    text,
    ...fix.edits.map((edit) => describeEdit(input, edit)),
    ...listTexts(fix.preconditions),
    fix.cost,
  ].join(' ');
  expect(said).toContain(one.says ?? '');
  expect(said).not.toMatch(new RegExp(`${SECRET}|(patroni|nobody|dcs)\\d|undefined`));
  expect(rulesOut).toBe(one.rulesOut);
  expect(fix.edits[0].of === 'hand').toBe(one.isByHand ?? false);
  const [path = '', line] = placeOf(input, cause ?? fix.edits[0])?.split(':') ?? [];
  const [file = basename(path), part = ''] = one.at ?? [];
  expect(basename(path)).toBe(file);
  expect(readFileSync(path, 'utf8').split('\n')[Number(line) - 1]).toContain(part);
}

/** Each step runs in its turn, and saves each key that it sets. */
function expectOrderedSteps({ steps, back }: Runbook): void {
  const [forth = [], undo = []] = [steps, back].map((way) => way.slice(1).flatMap(({ commands }) => commands));
  expect(
    spawnSync('sh', ['-n'], {
      input: [steps, back]
        .flat()
        .flatMap(({ commands }) => commands)
        .join('\n'),
    }).status,
  ).toBe(0);
  for (const [index, command] of forth.entries()) {
    expect(command).toMatch(new RegExp(`^step ${index + 2} &&.*allow (${index + 3}|none) \\|\\| stopped$`, 's'));
    for (const [, key] of command.matchAll(/ -s '?(?!pause)([\w.]+)=/g)) {
      expect(forth[0]).toMatch(new RegExp(`^live_is .*${key}=`, 'm'));
      expect(command).toMatch(new RegExp(`live_is .*${key}=.*\\ncp "\\$saved/live" [^]*edit-config`));
      expect(undo.join('\n')).toMatch(new RegExp(`^put_back .*${key}=`, 'm'));
    }
  }
}

// One audit serves all checks of a case, since it takes most of the time.
it.for(Object.entries<Case>(CASES))('%s has its warning, its page, and a runbook that ends it', async ([, one]) => {
  const audited = await auditSite(sample(one));
  const { site, plan, result, patch } = audited;
  const warnings = plan.warnings.filter(({ isGuess }) => !isGuess);
  expectWarnings(one, plan.input, warnings);
  expectUsersPage(result);
  if (one.rules.length === 0 || one.isByHand) return;

  assert(patch !== null && result.runbook);
  expectOrderedSteps(result.runbook);
  const { objectives } = plan.standard;
  const patched = await readSite(site, expectPasted(audited).patchedFolder);
  const second = (await warningsOf(patched, objectives)).filter(({ isGuess }) => !isGuess);
  expect(result.runbook.warningsAfter?.map(({ rule }) => rule)).toEqual(second.map(({ about }) => about));
  // No setting gives two nodes both a second copy of each write and writes without one of them.
  expect(second.filter(({ about, fix }) => about !== 'not-strict' || fix)).toEqual([]);

  const combined = await combineFixes(plan.input, objectives, warnings);
  const withheld = result.runbook.fixes.filter(({ notInPatch }) => notInPatch).flatMap(({ changes }) => changes);
  expect([combined.leftOut, result.remedies.byHand.length]).toEqual([[], new Set(withheld).size]);
  expect(essenceOf(patched.stack)).toEqual(essenceOf(combined.stack));
  expect(JSON.stringify([patch, warnings, combined])).not.toContain(SECRET);
});
