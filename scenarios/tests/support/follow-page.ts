import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { packageRoot } from '../../../src/core/paths.js';
import { REPORTS } from './cli.js';

const MINUTES = 40;
/** The options of a test that calls `followPage`. */
export const FOLLOWING = { timeout: (MINUTES + 5) * 60_000 };

/** The account `nobody`. ssh refuses a uid without an account. */
const NOBODY = 65_534;
/** What a new login would have too: access to the engine, and to the package mirrors. */
const INHERITED =
  /^(DOCKER_HOST|PATRONI_CHAOS_(SCOPE|TIMEOUT_FACTOR)|NODE_EXTRA_CA_CERTS|SSL_CERT_\w+|(https?|no)_proxy)$/i;

export function readPage(path: string): string {
  return readFileSync(join(packageRoot(), path), 'utf8');
}

/**
 * Runs the `sh` blocks of a page in an empty folder with the packed package, and expects its `text` blocks in the
 * output. The output is also in `name`.log among the reports. The folder is removed after the test.
 */
export async function followPage(name: string, page: string): Promise<{ folder: string; printed: string }> {
  // Not in tmpdir(), which the suite points to a folder that only its own user can enter.
  const home = mkdtempSync(`/tmp/patroni-chaos-${name}-`);
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const folder = join(home, name);
  mkdirSync(folder);
  const user = giveToReader(home, folder);
  await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', folder], { cwd: packageRoot() });
  const script = join(home, `${name}.sh`);
  writeFileSync(script, buildScript(page));
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([variable]) => INHERITED.test(variable))),
    HOME: home,
    PATH: `${dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`,
    npm_config_registry: (await execa('npm', ['config', 'get', 'registry'])).stdout,
  };
  const asReader = { ...user, cwd: folder, env, extendEnv: false, reject: false, stdin: 'ignore' } as const;
  const node = await execa(process.execPath, ['--version'], asReader);
  expect(node.exitCode, `a user who is not root must be able to run ${process.execPath}`).toBe(0);

  mkdirSync(REPORTS, { recursive: true });
  const log = join(REPORTS, `${name}.log`);
  writeFileSync(log, '');
  const output = { file: log, append: true };
  const timeout = MINUTES * 60_000;
  const { exitCode } = await execa('bash', [script], { ...asReader, stdout: output, stderr: output, timeout });
  await execa(join(home, '.local/bin/patroni-chaos'), ['down'], asReader);
  const printed = readFileSync(log, 'utf8');
  expect(exitCode, printed).toBe(0);

  // The page shows parts of the output. Its figures are those of one run.
  const shown = [...page.matchAll(/^```text\n(.*?)^```$/gms)].flatMap(([, text = '']) => text.split('…'));
  expect(shown).not.toEqual([]);
  for (const text of shown) expect.soft(withoutFigures(printed)).toContain(withoutFigures(text));
  return { folder, printed };
}

/** Under root, the reader is `nobody`, in the group that may use the engine. Otherwise it is the tests' own user. */
function giveToReader(...folders: string[]): { uid?: number; gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const socket = process.env['DOCKER_HOST']?.match(/^unix:\/\/(.*)/)?.[1] ?? '/var/run/docker.sock';
  const [uid, gid] = [NOBODY, statSync(socket).gid];
  for (const folder of folders) chownSync(folder, uid, gid);
  return { uid, gid };
}

/** All `sh` blocks of a page as one script. It ends at the first command whose exit code is not the page's, or 0. */
function buildScript(page: string): string {
  const blocks = [...page.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block = '']) => block);
  const checked = blocks.join('').replace(/ +# exit code (\d+)$/gm, ' && code=0 || code=$?; test $code = $1');
  return `set -ev\n${checked}`;
}

/** A busy machine is named in a headline. */
function withoutFigures(output: string): string {
  return stripVTControlCharacters(output)
    .replace(/\d+(\.\d+)?( m?s\b)?/g, 'N')
    .replace(/\s+/g, ' ')
    .replaceAll(' on a busy machine', '')
    .trim();
}
