import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { DRILLS } from '../../audit/drills/registry.js';
import { packageRoot } from '../../core/paths.js';
import { isExempt, sourceFiles, type SourceFile } from './sources.js';

const HOME = 'audit/drills/';
const NAMES = [...DRILLS.map(({ name }) => name), 'lead-returns'];
/** An operation of Patroni, a way to fail and a built-in scenario have this name too. */
const AMBIGUOUS = 'switchover';

/** "audit/findings/verdict.ts: 'disk-stalls'" for each place outside a drill's file that has its name, or looks into a name. */
function asksForDrills(files: readonly SourceFile[]): string[] {
  const nameOfDrill = String.raw`\b(?:drill|drill\??\.name)`;
  const asking = [
    `['"](?:${NAMES.filter((name) => name !== AMBIGUOUS).join('|')})['"]`,
    String.raw`${nameOfDrill}\s*[!=]==?\s*['"]`,
    String.raw`\bname\s*[!=]==?\s*'${AMBIGUOUS}'`,
    String.raw`${nameOfDrill}\.(?:startsWith|endsWith|includes)\(`,
  ];
  const pattern = new RegExp(asking.join('|'), 'g');
  return files
    .filter((file) => !isExempt(file) && /^(audit(?!\/watch\/)|rules|cli\/audit|verdict)\//.test(file.path))
    .flatMap(({ path, text }) =>
      [...text.matchAll(pattern)].flatMap(([found]) =>
        path === `${HOME}${found.slice(1, -1)}.ts` ? [] : `${path}: ${found}`,
      ),
    );
}

it('no code outside its file asks for the name of a drill', () => {
  expect(asksForDrills(sourceFiles())).toEqual([]);
});

it('each drill is a file of its name, and each such file is in the list', () => {
  const files = readdirSync(join(packageRoot(), 'src', HOME)).filter((name) => !name.endsWith('.test.ts'));
  expect(files.toSorted()).toEqual(
    [...NAMES, 'define-drill', 'parts', 'registry'].map((name) => `${name}.ts`).toSorted(),
  );
});

it('this rule sees each way of asking', () => {
  const asking = [
    "const apart = ['disk-stalls'];",
    "if (drill.name === 'switchover') return;",
    "if (name !== 'switchover') return;",
    "const hitsDcs = drill?.name.includes('dcs');",
    "drill.startsWith('patroni-')",
  ];
  expect(asksForDrills(asking.map((text) => ({ path: 'rules/a.ts', text })))).toHaveLength(asking.length);
  expect(asksForDrills([{ path: `${HOME}host-dies.ts`, text: "name: 'host-dies', other: 'dcs-lost'" }])).toEqual([
    `${HOME}host-dies.ts: 'dcs-lost'`,
  ]);
});
