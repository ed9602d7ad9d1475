import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { packageRoot } from './paths.js';
import { requireReplaceable } from './replaceable.js';

const folder = mkdtempSync(join(tmpdir(), 'replaceable-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const RELEASED = join(packageRoot(), 'src/dev/released/806aae7a');
const OURS = {
  'JUnit file': write('junit.xml', '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="patroni-chaos"/>'),
  'SARIF file': write('a.sarif', '{"$schema": "sarif-2.1.0.json", "runs": [{"driver": {"name": "patroni-chaos"}}]}'),
  baseline: join(RELEASED, 'baseline.json'),
  'stack file': join(RELEASED, 'stack.yaml'),
};

it.each(Object.keys(OURS) as (keyof typeof OURS)[])('replaces a %s of ours, and no other file', (kind) => {
  const link = join(folder, `link to a ${kind}`);
  symlinkSync(write('db1.yml', 'scope: shop\n'), link);
  const foreign = [link, write('pytest.xml', '<?xml version="1.0"?>\n<testsuites name="pytest"/>')];
  for (const file of [OURS[kind], write('empty', ''), join(folder, 'new')]) requireReplaceable(file, kind, '--option');
  for (const file of [...foreign, ...Object.values(OURS).filter((one) => one !== OURS[kind])])
    expect(() => requireReplaceable(file, kind, '--option'), file).toThrow('would replace');
});

it('keeps a file into which a stack file, or its header, was pasted', () => {
  const stack = readFileSync(OURS['stack file'], 'utf8');
  const [header = ''] = stack.split('\n');
  for (const text of [`name: mine\n${stack}`, `${stack}steps: []\n`, `${header}\nscope: shop\n`])
    expect(() => requireReplaceable(write('mine.yaml', text), 'stack file', '--output')).toThrow('would replace');
});
