import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { parseScenario } from '../../scenario/file/load.js';
import { readmeExamples, readmeScenarios, readSampleApplication, type Example } from './testing/readme.js';

const root = packageRoot();

/** What the compiler says of these files in a project that has the package: a line for each mistake. */
function mistakesIn(examples: readonly Example[]): Promise<string[]> {
  // `npm test` has a fresh build, whose declarations spare the compiler all the source behind them.
  const locate = (name: string) => join(root, process.env['MODE'] === 'quick' ? `dist/${name}.d.ts` : `src/${name}.ts`);
  const paths = { 'patroni-chaos': [locate('index')], 'patroni-chaos/vitest': [locate('vitest')] };
  const settings = {
    extends: join(root, 'tsconfig.json'),
    compilerOptions: { noEmit: true, incremental: false, rootDir: '/', paths },
    include: ['*.ts', join(root, 'src/**/*.d.ts')],
  };
  return withTemporaryFolder(async (folder) => {
    symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ type: 'module' }));
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(settings));
    for (const { name, text } of examples) writeFileSync(join(folder, name), text);
    const { stdout } = await execa('tsc', ['--pretty', 'false'], { cwd: folder, preferLocal: true, reject: false });
    return stdout.split('\n').filter((line) => /^\S/.test(line));
  });
}

describe('the examples of the manual', () => {
  it('compile, and would not with a mistake in them', async () => {
    const examples = readmeExamples();
    expect(examples.map(({ name }) => name)).toEqual([
      'first.test.ts',
      'application.test.ts',
      'failover.test.ts',
      'twin.ts',
      'failover.ts',
    ]);
    expect(examples[0]?.text.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
    const text = (examples[0]?.text ?? '').replace("target: 'leader'", 'targets: 1');
    const mistakes = await mistakesIn([...examples, readSampleApplication(), { name: 'wrong.ts', text }]);
    expect(mistakes.filter((line) => !line.startsWith('wrong.ts('))).toEqual([]);
    expect(mistakes).not.toEqual([]);
  }, 60_000);

  it('are valid scenarios, and would not be with a mistake in them', async () => {
    const scenarios = readmeScenarios();
    const names = await Promise.all(
      scenarios.map(async (text) => (await parseScenario(text, 'README.md')).scenario.name),
    );
    expect(names).toEqual(['replica-slow-then-leader-dies']);
    const wrong = (scenarios[0] ?? '').replace('target: leader', 'target: leather');
    await expect(parseScenario(wrong, 'README.md')).rejects.toThrow(/leather/);
  });
});
