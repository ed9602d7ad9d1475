#!/usr/bin/env node
import { createRequire } from 'node:module';
import { setFlagsFromString } from 'node:v8';
import { CommanderError } from 'commander';
import { foldExitCodes } from './exit-code.js';
import { formatJson } from './json-output.js';
import { ChaosError, ExitCode, messageOf } from '../core/errors.js';
import { escapeReordering } from '../core/reordering.js';
import { pathHint } from './path-hint.js';
import { program } from './program.js';
import { namesHosts, withNamedConsent } from './options/ssh-options.js';
import { formatError } from './messages.js';
import { watchWrites } from './standard-streams.js';
import { maskMessage } from '../core/secrets/mask.js';

// A terminal that is closed, or a `tee` that dies of the same Ctrl-C, must not end a run before it has healed.
const flushStdout = watchWrites(process.stdout);
const flushStderr = watchWrites(process.stderr);

// Every command prints names and messages of the user's cluster somewhere.
for (const stream of [process.stdout, process.stderr]) {
  const write = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean;
  stream.write = (chunk: unknown, ...rest: unknown[]): boolean =>
    write(typeof chunk === 'string' ? escapeReordering(chunk) : chunk, ...rest);
}

/** Most of a static audit's time goes into loading its modules, and `require` does that with a quarter less CPU. */
function preloadAudit(): void {
  const isBuilt = import.meta.url.endsWith('.js');
  if (!isBuilt || process.argv[2] !== 'audit' || !process.argv.includes('--static')) return;
  // It ends before optimized code would pay for its compilation.
  setFlagsFromString('--no-opt');
  createRequire(import.meta.url)('./audit/audit.js');
}

async function main(): Promise<ExitCode> {
  let exitCode: ExitCode = ExitCode.pass;
  try {
    preloadAudit();
    await program((result) => {
      process.stdout.write(result.stdout);
      exitCode = result.exitCode;
    }).parseAsync(withNamedConsent(process.argv));
    return exitCode;
  } catch (error) {
    return explain(error);
  }
}

/** Prints an error on stderr, and as JSON on stdout if requested. Only an internal error has a stack trace. */
function explain(error: unknown): ExitCode {
  // Commander has already printed the error. Help and version are not errors.
  if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.pass : ExitCode.usage;
  const known = error instanceof ChaosError;
  if (process.argv.includes('--json')) {
    const { code, hint } = known ? error : { code: 'HARNESS', hint: undefined };
    process.stdout.write(formatJson({ error: { code, message: maskMessage(messageOf(error)), hint: hint ?? null } }));
  }
  if (known) {
    process.stderr.write(formatError(error));
    return error.exitCode;
  }
  const trace = error instanceof Error ? error.stack : String(error);
  process.stderr.write(`error: this is a bug in patroni-chaos, please report it:\n${maskMessage(trace ?? '')}\n`);
  return ExitCode.environment;
}

const exitCode = await main();
const unwritten = await flushStdout();
if (unwritten) process.stderr.write(formatError({ message: `cannot write to stdout: ${unwritten.message}` }));
process.stderr.write(pathHint(process.env));
// Last of all, however the command has ended.
if (namesHosts(process.argv)) process.stderr.write((await import('../targets/left.js')).describeLeftOnHosts());
const isLost = ((await flushStderr()) ?? unwritten) !== undefined;
// Exits explicitly: a timer left by a library must not keep a pipeline waiting.
process.exit(isLost ? foldExitCodes([exitCode, ExitCode.environment]) : exitCode);
