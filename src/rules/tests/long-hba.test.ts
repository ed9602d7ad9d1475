import { expect, it } from 'vitest';
import { above, all, type Change } from '../testing/sample.js';
import { auditStatically } from '../../audit/testing/static-audit.js';

const admit = (index: number): string =>
  `- host shop${index} app${index} 10.${index >> 8}.${index % 256}.0/24 scram-sha-256`;
const addLines = (count: number, ...files: string[]): Change =>
  above('- local', Array.from({ length: count }, (_one, index) => admit(index)).join('\n    '), ...files);
const listRules = async (change: Change): Promise<string[]> =>
  (await auditStatically({ change })).warnings.map(({ rule }) => rule);

it.each<[string, Change, string[]]>([
  ['on all nodes', addLines(1000), []],
  [
    'of which one node lacks the last',
    all(addLines(999), above('- local', admit(999), 'db1.yml', 'db2.yml')),
    ['hba-application'],
  ],
  ['on one node', addLines(1000, 'db1.yml'), ['hba-application']],
  [
    'of which one node has a needless one more',
    all(addLines(1000), above('- local', admit(999).replace('.0/24', '.7/32'), 'db1.yml')),
    [],
  ],
])(
  'judges 1,000 lines of pg_hba for applications %s',
  async (_where, change, rules) => {
    expect(await listRules(change)).toEqual(rules);
  },
  60_000,
);
