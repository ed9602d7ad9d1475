import { expect, it } from 'vitest';
import { importTexts } from './sources/testing/import-texts.js';
import { overruledVersions } from './unused-inputs.js';

const node = (name: string): string => `scope: a\nname: ${name}\npostgresql:\n  listen: \${ADDRESS}:5432\n`;

async function notesOnEnv(texts: Record<string, string>): Promise<string[]> {
  const { changes = [] } = (await importTexts({ 'p.yml': node('db1'), ...texts })).stack;
  return changes
    .filter(({ at, routine }) => !routine && at.includes('.env'))
    .map(({ at, was, why }) => `${at} ${was} ${why}`);
}

it('names an env file that nothing uses, and a value that another file overrules', async () => {
  expect(await notesOnEnv({ 'a.env': 'ADDRESS=10.0.0.1', 'b.env': 'OTHER=1', 'c.env': 'ADDRESS=10.0.0.2' })).toEqual([
    'b.env the whole file left out: no node and no other file uses its variables',
    'a.env:1 ADDRESS left out: c.env sets it too, and the last file wins',
  ]);
});

it('says nothing of env files that each belong to a node', async () => {
  const env = (number: number): string => `PATRONI_NAME=db${number}\nADDRESS=10.0.0.${number}`;
  expect(await notesOnEnv({ 'a.env': env(1), 'b.env': env(2) })).toEqual([]);
});

it('gives each env file to the node of its name, in whichever order they come', async () => {
  const { deployment } = await importTexts({
    ...{ '1.yml': `${node('db1')}tags: {nofailover: true}`, '2.yml': node('db2') },
    ...{ 'b.env': 'PATRONI_NAME=db2\nADDRESS=10.0.0.2', 'a.env': 'PATRONI_NAME=db1\nADDRESS=10.0.0.1' },
  });
  const tagged = [...deployment.nodes.files.values()].filter(({ keys }) => keys.includes('tags'));
  expect(tagged.map(({ values }) => values)).toMatchObject([{ name: 'db1', postgresql: { listen: '10.0.0.1:5432' } }]);
});

it('names a version of --running that the cluster contradicts', () => {
  expect(overruledVersions({ patroni: '4.0.1', postgresql: '17' }, { patroni: '4.0.10', postgresql: '17.5' })).toEqual([
    { at: '--running', kind: 'ignored', was: 'patroni=4.0.1', why: 'left out: the cluster runs 4.0.10' },
  ]);
});
