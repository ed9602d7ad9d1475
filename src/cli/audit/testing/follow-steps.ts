import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import type { AuditResult } from '../../../audit/result.js';
import { UsageError } from '../../../core/errors.js';
import { writeTree } from '../../../deployment/sources/testing/write-tree.js';
import { program } from '../../program.js';
import type { CommandResult } from '../../scenarios/list.js';

/** What the owner of a repository knows. */
export interface Truth {
  /** By the key of a printed line, its value in YAML: `{ '--nodes': '3' }`. */
  answers?: Record<string, string>;
}

export type Audited = CommandResult & { result: AuditResult };

/** `audit --static --rto 60s`, as on a command line. The samples have a DCS of one member, no watchdog and no unit. */
export async function auditFolder(args: readonly string[]): Promise<Audited> {
  const out = writeTree({});
  let ended: CommandResult = { exitCode: 3, stdout: '' };
  const accepted = ['small-dcs', 'no-watchdog', 'patroni-restart'].flatMap((name) => ['--accept', `${name}=a sample`]);
  const words = ['audit', ...args, '--static', '--rto', '60s', ...accepted, '--out', out];
  await program((one) => (ended = one)).parseAsync(words, { from: 'user' });
  return { ...ended, result: JSON.parse(readFileSync(join(out, 'audit/latest/audit.json'), 'utf8')) as AuditResult };
}

/**
 * Audits a folder, and does what the output says until it asks for nothing that a file can answer. Each step must get
 * further. Returns the exit codes on the way to each cluster: `64 > 2 > 0`.
 */
export async function followSteps(root: string, truth: Truth, args = [root], before = ''): Promise<string[]> {
  const ended = await auditFolder(args).catch((error: unknown) => {
    if (error instanceof UsageError) return error;
    throw error;
  });
  const text = ended instanceof UsageError ? `${ended.message}\n${ended.hint}` : ended.stdout;
  const lines = text.split('\n').map((line) => line.trim());
  for (const line of lines.filter((one) => one.startsWith('patroni-chaos '))) await expectAccepted(line, text);
  const follow = async (next: string[], asked: string): Promise<string[]> => {
    expect(asked, 'the step has changed nothing').not.toBe(before);
    return (await followSteps(root, truth, next, asked)).map((rest) => `${ended.exitCode} > ${rest}`);
  };
  if (ended instanceof UsageError && ended.code === 'TWO_CLUSTERS') {
    const ways: string[] = [];
    for (const line of ended.message.split('\n').slice(1)) ways.push(...(await follow(splitWords(line), text)));
    return ways;
  }
  if (ended instanceof UsageError) return ['64'];
  const { file = '', lines: asked = [] } = ended.result.questions ?? {};
  expect(lines).toEqual(expect.arrayContaining(asked));
  if (asked.length === 0 || !truth.answers) return [`${ended.exitCode}`];
  for (const key of asked.map((line) => line.replace(/: .*/, ''))) {
    expect(before.split('\n'), 'an answered question is asked again').not.toContain(key);
    expect(Object.keys(truth.answers)).toContain(key);
    appendFileSync(file, `${key}: ${truth.answers[key]}\n`);
  }
  return follow(args, asked.map((line) => line.replace(/: .*/, '')).join('\n'));
}

function splitWords(line: string): string[] {
  return (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''));
}

/** The command line is parsed, but not run: it needs the user's cluster. */
async function expectAccepted(line: string, output: string): Promise<void> {
  const [name = '', ...args] = splitWords(line.replace('HOSTS', 'db1,db2')).slice(1);
  const cli = program(() => undefined);
  const action = vi.fn<() => void>();
  cli.commands.find((command) => command.name() === name)?.action(action);
  await cli.parseAsync([name, ...args], { from: 'user' });
  expect(action, line).toHaveBeenCalledOnce();
  expect(args).not.toContain('--allow-faults');
  if (name === 'drill') expect(output).toMatch(/breaks\s+that\s+cluster/);
}
