import { appendFileSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { Bisection } from '../../../src/commands/bisect/bisect.js';
import { connectEngine } from '../../../src/infra/docker/engine.js';
import { ensureImages } from '../../../src/infra/images/images.js';
import { REPORTS, succeedWithJson } from '../support/cli.js';

const BUG = "\nRestApiHandler.do_POST_reload = lambda self: self.write_response(503, 'planted')\n";

const SCENARIO = `
name: reload
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - exec: [python3, -c, "import urllib.request as r; r.urlopen('http://localhost:8008/reload', b'')"]
    target: leader
expect: { leader: stays, writeOutage: none }
`;

it('`bisect` finds the commit that plants a bug in Patroni', async () => {
  const checkout = mkdtempSync(join(tmpdir(), 'bisect-'));
  const { names } = await ensureImages(await connectEngine(), { targets: ['patroni'] });
  const pack = ['-C', '/usr/lib/python3/dist-packages', '--exclude', '__pycache__', '-c', 'patroni'];
  await execa('docker', ['run', '--rm', '--network', 'none', '--entrypoint', 'tar', names.patroni, ...pack]).pipe(
    'tar',
    ['-C', checkout, '-x'],
  );
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  const git = (...args: string[]) => execa('git', ['-C', checkout, ...author, ...args]);
  await git('init');
  await git('add', '.');
  await git('commit', '--message', "Debian's package");
  appendFileSync(join(checkout, 'patroni', 'api.py'), BUG);
  await git('commit', '--all', '--message', 'refuse every reload');
  const scenario = join(checkout, 'reload.yaml');
  writeFileSync(scenario, SCENARIO);

  const ends = ['--patroni-source', checkout, '--good', 'HEAD~', '--bad', 'HEAD'];
  expect(
    await succeedWithJson<Bisection>(['bisect', scenario, ...ends, '--rounds', '3', '--out', REPORTS]),
  ).toMatchObject({
    found: [{ commit: (await git('rev-parse', 'HEAD')).stdout }],
    sides: { good: { passed: 3, failed: 0 }, bad: { passed: 0, failed: 3 } },
  });
});
