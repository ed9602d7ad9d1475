#!/usr/bin/env node
// The command on the PATH. npm makes a command executable only when it links it, and a rebuild of dist/ loses that mode.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const main = new URL('../../dist/cli/main.js', import.meta.url);
if (existsSync(main)) {
  await import(main.href);
} else {
  const clone = fileURLToPath(new URL('../..', import.meta.url));
  process.stderr.write(`error: patroni-chaos is not built\n  Run "npm ci" in ${clone}\n`);
  process.exitCode = 3;
}
