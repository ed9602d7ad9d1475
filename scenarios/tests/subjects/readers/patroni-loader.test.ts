import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { beforeAll, expect, it } from 'vitest';
import { parsePatroniYaml } from '../../../../src/cluster/components/patroni/pyyaml.js';
import { UsageError } from '../../../../src/core/errors.js';
import { askLoader, checkOwnPatroni, type Loaded } from '../../../../src/deployment/sources/check-own-patroni.js';

const ORDINARY = readFileSync(new URL('../../ordinary/setups/haproxy-one-port/patroni.yml', import.meta.url), 'utf8');
const VARIED = `---
# The cluster
scope: "shop" # its name
name: 'db1'
shared: &shared { ttl: 30, hosts: [a:1, 'b'] }
bootstrap:
  dcs:
    <<: *shared
  post_init: >-
    /bin/init
    --now
postgresql:
  pg_hba:
  - host all all 0.0.0.0/0 md5
  script: |
    one
      two
  empty:
`;

/** What an editor, a paste or a generated password brings into a file. */
const INSERTED = [
  ...Array.from('\t\t\t   \n\n#:-?,[]{}&*!|>\'"%@`=\\~\0\x07\x1b\x7f\x85\xa0\u2028\ufeffé😀'),
  ...['\t# note', ' # note', ': ', '- ', '? ', '<<', '---', '...', '\n---\n', '\n...\n', '\n\t\n', '\n  ', '\n\t'],
  ...[
    '&shared ',
    '&a.b ',
    '*shared',
    '!vault ',
    '!!str ',
    '!!int ',
    '!!bool ',
    '! ',
    '2027-02-30',
    '2027-02-03',
    '0x_',
  ],
];

const edit = fc.record({
  at: fc.nat(),
  place: fc.constantFrom('anywhere', 'anywhere', 'value', 'end'),
  deleted: fc.constantFrom(0, 0, 0, 1, 2),
  inserted: fc.constantFrom('', ...INSERTED),
});
type Edit = typeof edit extends fc.Arbitrary<infer Value> ? Value : never;

function applyEdit(text: string, { at, place, deleted, inserted }: Edit): string {
  const places = [...text.matchAll({ anywhere: /(?:)/gu, value: /(?<=: ).*/g, end: /$/gm }[place])];
  const { index = 0, 0: replaced = '' } = places[at % places.length] ?? {};
  const rest = Array.from(text.slice(index + (deleted > 0 ? replaced.length : 0)));
  return text.slice(0, index) + inserted + rest.slice(replaced === '' ? deleted : 0).join('');
}

const edited = fc
  .tuple(fc.constantFrom(ORDINARY, VARIED), fc.array(edit, { minLength: 1, maxLength: 2 }))
  .map(([text, edits]) => edits.reduce(applyEdit, text));
const texts = [...new Set(await fc.sample(edited, { seed: 187, numRuns: 2000, unbiased: true }))];
let cases: { text: string; ours: ReturnType<typeof read>; patroni: Loaded }[] = [];

function read(text: string): { value: unknown } | { line: number } {
  try {
    // Files are read without their byte-order mark.
    return { value: parsePatroniYaml('', text.replace(/^\ufeff/, '')).value };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { line: Number(error.message.split(':')[1]) };
  }
}

beforeAll(async () => {
  const files = texts.map((text) => Buffer.from(text));
  const answers: Loaded[] = [];
  // A check has 20 s.
  while (files.length > 0) answers.push(...(await askLoader(files.splice(0, 250), {}, () => undefined)).loaded);
  expect(answers).toHaveLength(texts.length);
  cases = answers.map((patroni, index) => ({ text: texts[index] ?? '', ours: read(texts[index] ?? ''), patroni }));
});

it('refuses exactly those edited files that Patroni cannot load', () => {
  const refused = cases.filter(({ patroni }) => 'problem' in patroni);
  expect(Math.min(refused.length, cases.length - refused.length)).toBeGreaterThan(500);
  expect(cases.filter(({ ours, patroni }) => 'value' in ours !== 'value' in patroni)).toEqual([]);
});

it('names the line of a tab as Patroni does', () => {
  const tabs = cases
    .filter(({ patroni }) => 'problem' in patroni && patroni.problem.includes(String.raw`'\t'`))
    .filter(({ text }) => 'value' in read(text.replaceAll('\t', ' ')));
  expect(tabs.length).toBeGreaterThan(100);
  for (const { text, ours, patroni } of tabs) expect(patroni, text).toMatchObject(ours);
});

it("gives Patroni the original bytes, and quotes no password in the loader's refusal", async () => {
  const check = (bytes: string) => {
    const files = [{ path: 'db1.yml', text: ORDINARY, bytes: Buffer.from(bytes) }];
    return checkOwnPatroni({ launches: [{ program: 'patroni', files, env: [] }] } as never, {});
  };
  expect(await check(ORDINARY)).toEqual([]);
  await expect(check('name: db1\npassword: *made-up\n')).rejects.toThrow(
    /^db1\.yml:2:11: Patroni cannot load this file: found undefined alias …$/,
  );
});
