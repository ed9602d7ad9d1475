import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { ExitCode } from '../../../src/core/errors.js';
import { findTestFile, GROUPS, selectGroups } from './groups.js';

/** `npm run test:groups`: runs the named groups, or else those whose code differs from the commit `--since`. */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { since: { type: 'string' }, list: { type: 'boolean' } },
});

const unknown = positionals.find((name) => !Object.hasOwn(GROUPS, name));
if (unknown !== undefined) {
  process.stderr.write(`error: expected a group (${Object.keys(GROUPS).join(', ')}), got ${unknown}\n`);
  process.exit(ExitCode.usage);
}

const names = positionals.length > 0 ? positionals : selectGroups(await listChangedPaths(values.since));
process.stdout.write(`Groups: ${names.join(', ') || 'none'}\n`);
if (names.length > 0 && !values.list) {
  const files = names.flatMap((name) => GROUPS[name]?.files ?? []).map(findTestFile);
  const options = { env: { PATRONI_CHAOS_SUITE: 'groups' }, stdio: 'inherit', reject: false } as const;
  const { exitCode = ExitCode.environment } = await execa('vitest', ['run', ...files], options);
  process.exitCode = exitCode;
}

/** By default, since the package's version last changed. */
async function listChangedPaths(since: string | undefined): Promise<string[]> {
  const base = since ?? (await execa('git', ['log', '-1', '--format=%H', '-G"version":', '--', 'package.json'])).stdout;
  return (await execa('git', ['diff', '--name-only', base, '--'], { lines: true })).stdout;
}
