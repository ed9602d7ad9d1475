import { chownSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, it } from 'vitest';
import type { AuditResult } from '../../src/commands/audit/result.js';
import { packageRoot } from '../../src/core/paths.js';
import { REPORTS, startCli } from './support/cli.js';

const MINUTES = 40;
/** The account `nobody`. ssh refuses a uid without an account. */
const NOBODY = 65_534;
/** What a new login would have too: the way to the engine, and to the package mirrors. */
const INHERITED =
  /^(DOCKER_HOST|PATRONI_CHAOS_(SCOPE|TIMEOUT_FACTOR)|NODE_EXTRA_CA_CERTS|SSL_CERT_\w+|(https?|no)_proxy)$/i;

// Not in tmpdir(), which the suite points to a folder that only its own user can enter.
const home = mkdtempSync('/tmp/patroni-chaos-tutorial-');
const empty = join(home, 'tutorial');

/** Under root, `nobody`, in the group that may use the engine. Otherwise the tests' own user. */
function reader(): { uid?: number; gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const socket = process.env['DOCKER_HOST']?.match(/^unix:\/\/(.*)/)?.[1] ?? '/var/run/docker.sock';
  const [uid, gid] = [NOBODY, statSync(socket).gid];
  for (const folder of [home, empty]) chownSync(folder, uid, gid);
  return { uid, gid };
}

/** All `sh` blocks of a page as one script. It ends at the first command whose exit code is not the page's, or 0. */
function scriptOf(page: string): string {
  const blocks = [...page.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block = '']) => block);
  const checked = blocks.join('').replace(/ +# exit code (\d+)$/gm, ' && code=0 || code=$?; test $code = $1');
  return `set -ev\n${checked}`;
}

function general(output: string): string {
  return output
    .replace(/\d+(\.\d+)?/g, 'N')
    .replace(/\s+/g, ' ')
    .trim();
}

afterAll(() => rmSync(home, { recursive: true, force: true }));

it(
  'the tutorial works word for word, from the packed package, for a user who is not root',
  async () => {
    mkdirSync(empty);
    const user = reader();
    await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', empty], { cwd: packageRoot() });
    const page = readFileSync(join(packageRoot(), 'docs', 'tutorial.md'), 'utf8');
    writeFileSync(join(home, 'tutorial.sh'), scriptOf(page));
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => INHERITED.test(name))),
      HOME: home,
      PATH: `${dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`,
      npm_config_registry: (await execa('npm', ['config', 'get', 'registry'])).stdout,
    };
    const asReader = { ...user, cwd: empty, env, extendEnv: false, reject: false, stdin: 'ignore' } as const;
    const node = await execa(process.execPath, ['--version'], asReader);
    expect(node.exitCode, `a user who is not root must be able to run ${process.execPath}`).toBe(0);

    mkdirSync(REPORTS, { recursive: true });
    const log = join(REPORTS, 'tutorial.log');
    writeFileSync(log, '');
    const output = { file: log, append: true };
    const timeout = MINUTES * 60_000;
    const { exitCode } = await execa('bash', [join(home, 'tutorial.sh')], {
      ...asReader,
      stdout: output,
      stderr: output,
      timeout,
    });
    await execa(join(home, '.local/bin/patroni-chaos'), ['down'], asReader);
    const printed = readFileSync(log, 'utf8');
    expect(exitCode, printed).toBe(0);

    // The page shows parts of the output. Its figures are those of one run.
    const shown = [...page.matchAll(/^```text\n(.*?)^```$/gms)].flatMap(([, text = '']) =>
      text.split('…').map(general),
    );
    expect(shown).not.toEqual([]);
    for (const text of shown) expect(general(printed)).toContain(text);
    const audits = join(empty, 'samples', 'reports', 'audit');
    const [, flawed, fixed] = readdirSync(audits)
      .toSorted()
      .map((name) => JSON.parse(readFileSync(join(audits, name, 'audit.json'), 'utf8')) as AuditResult);
    expect(flawed).toMatchObject({
      findings: [{ cause: { rule: 'no-rewind', fix: { status: 'proven' } } }],
      runbook: { status: 'rehearsed' },
    });
    expect(fixed).toMatchObject({ verdict: 'pass', findings: [], warnings: [] });
    const record = join(empty, 'samples', 'reports', 'drill', 'latest', 'drill.json');
    const gameDay = JSON.parse(readFileSync(record, 'utf8')) as AuditResult;
    expect(gameDay.drills).toMatchObject([
      { name: 'switchover', state: 'passed' },
      { name: 'host-dies', state: 'passed' },
    ]);
    expect(gameDay.record?.leader.after).toBe(gameDay.record?.leader.before);
    expect(printed).toContain('removed the lab "lab"');
  },
  (MINUTES + 5) * 60_000,
);

it("the README's scenario passes", async () => {
  const { exitCode, stdout } = await startCli(['run', 'compose/examples/audit/scenario.yaml', '--out', REPORTS]);
  expect(exitCode, stdout).toBe(0);
});
