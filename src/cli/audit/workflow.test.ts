import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../core/paths.js';
import { program } from '../program.js';

interface Workflow {
  env: Record<string, string>;
  jobs: Record<string, { steps: { run?: string }[] }>;
}

const page = readFileSync(join(packageRoot(), 'docs/ci.md'), 'utf8');
const { env, jobs } = parse(/^```yaml\n(.*?)^```$/ms.exec(page)?.[1] ?? '') as Workflow;

/** The arguments of each call of patroni-chaos in a job. */
function callsIn(job: string): string[][] {
  const script = (jobs[job]?.steps ?? []).map(({ run = '' }) => run).join('\n');
  const expanded = script.replaceAll('\\\n', ' ').replace(/\$(\w+)/g, (text, name: string) => env[name] ?? text);
  return [...expanded.matchAll(/(?:^|\s)patroni-chaos ([^\n|]+)/g)].map(([, call = '']) => call.trim().split(/\s+/));
}

/** What the command line makes of these arguments. Throws for an unknown option or a bad value. */
async function parsed(args: string[]): Promise<object> {
  const cli = program(() => undefined).exitOverride();
  const command = cli.commands.find((one) => one.name() === args[0]);
  command
    ?.exitOverride()
    .allowExcessArguments(false)
    .action(() => undefined);
  await cli.parseAsync(args, { from: 'user' });
  return { command: command?.name(), operands: command?.args, options: command?.opts() };
}

const audit = (options: object) => ({
  command: 'audit',
  operands: ['patroni'],
  options: { acceptFile: ['patroni/accepted.yaml'], ...options },
});

it("the manual's workflow uses commands and options that exist", async () => {
  expect(await Promise.all(callsIn('audit').map(parsed))).toMatchObject([
    audit({ static: true, sarif: 'audit.sarif', failOn: 'outage' }),
    { command: 'setup' },
    audit({ static: false }),
  ]);
});
