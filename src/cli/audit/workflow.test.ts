import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../core/paths.js';
import { program } from '../program.js';

interface Workflow {
  env?: Record<string, string>;
  jobs?: Record<string, { steps: { run?: string }[] }>;
}

const page = readFileSync(join(packageRoot(), 'docs/guides/ci.md'), 'utf8');
const sample = join(packageRoot(), 'compose/examples/failover-tests/.github/workflows/failover.yml');
const quoted = [...page.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text = '']) => text);
const texts = [readFileSync(sample, 'utf8'), ...quoted];
const workflows = texts.map((text) => parse(text) as Workflow);

/** The arguments of each call of patroni-chaos in a job. */
function callsIn(job: string): string[][] {
  const { env = {}, jobs = {} } = workflows.find((workflow) => job in (workflow.jobs ?? {})) ?? {};
  const script = (jobs[job]?.steps ?? []).map(({ run = '' }) => run).join('\n');
  const expanded = script.replaceAll('\\\n', ' ').replace(/\$(\w+)/g, (text, name: string) => env[name] ?? text);
  return [...expanded.matchAll(/(?:^|\s|\.bin\/)patroni-chaos ([^\n|]+)/g)].map(([, call = '']) =>
    call.trim().split(/\s+/),
  );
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

it("the manual's workflow for audits uses commands and options that exist", async () => {
  expect(await Promise.all(callsIn('audit').map(parsed))).toMatchObject([
    audit({ static: true, failOn: 'outage' }),
    { command: 'setup' },
    audit({ static: false }),
  ]);
});

it("the manual's workflow for timing reports uses commands and options that exist", async () => {
  expect(await Promise.all(callsIn('timing').map(parsed))).toMatchObject([
    { command: 'setup' },
    { command: 'campaign', operands: ['leader-kill'], options: { config: ['cluster'], saveBaseline: true } },
    { command: 'report', operands: ['reports'] },
  ]);
});

it('no workflow of the manual needs code scanning', () => {
  expect(texts.filter((text) => /upload-sarif|security-events/.test(text))).toEqual([]);
});

it("the manual's workflow for a change has at most 15 lines, and one command with options that exist", async () => {
  expect(quoted[0]?.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
  const [first = '{}'] = quoted;
  expect(Object.keys((parse(first) as Workflow).jobs ?? {})).toEqual(['change']);
  expect(await Promise.all(callsIn('change').map(parsed))).toMatchObject([
    { command: 'run', operands: ['leader-kill'], options: { config: ['cluster'], against: 'origin/main' } },
  ]);
});
