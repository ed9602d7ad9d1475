import { mkdtempSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { timeout } from '../../core/timeouts.js';
import { append } from '../../core/output.js';
import { requireDocker } from '../../infra/remote/docker.js';
import type { BoundOperation } from '../../scenario/steps/actions.js';
import type { Operation } from '../../scenario/steps/operations.js';
import type { RunState } from '../run-state.js';
import { pasteStep, type Terminal } from './paste.js';
import { readTwin } from './read-twin.js';
import { writeScript } from './script/script.js';
import type { ScriptStep } from './script/shell.js';
import { doByHand, provideDevices, storeFiles } from './stand-ins.js';
import { prepareTwinSite } from './twin-site.js';
import { formatLogin, listProxies, type Twin } from './twin.js';
import { verifyEffect } from './verify.js';
import { DRIFT_FILE, DRIFT_SCRIPT } from './script/drift-step.js';
import { maskValues } from '../../core/secrets/mask.js';

/** Writes the runbook for a twin. Each operation pastes the steps up to its own, and the last one also the rest. */
export async function prepareOperations(
  run: RunState,
  cluster: Cluster,
  change: Twin['change'],
): Promise<BoundOperation[]> {
  const { signal } = run;
  const { docker, environment } = requireDocker(run.options.engine);
  const stacks = { before: await resolveStack(change.before), after: await resolveStack(change.after) };
  const twin = { docker, cluster, change, stacks, signal };
  const directory = mkdtempSync(join(tmpdir(), 'patroni-chaos-runbook-'));
  run.cleanup.add("the runbook's files", () => rm(directory, { recursive: true, force: true }));
  writeFileSync(join(directory, DRIFT_FILE), DRIFT_SCRIPT);
  await provideDevices(twin);
  const reading = await readTwin(twin);
  const logins = [...patroniNodes(cluster), ...listProxies(twin)].map(formatLogin);
  const hasPatch = !(await execa('patch', ['--version'], { reject: false, timeout: timeout('answer') })).failed;
  // Operations that YAML has repeated by an alias are one object.
  const all = change.operations.map((one) => ({ ...one }));
  const [operations, rollback] = splitRollback(all);
  const site = prepareTwinSite({ ...change, operations }, reading, { directory, logins, hasPatch });
  const { steps, back } = writeScript(site, rollback);
  const [first, ...left] = [...steps, ...back];
  const terminal: Terminal = {
    functions: first?.commands ?? [],
    saved: site.saved,
    environment,
    timeoutMs: 2 * timeout('recovered') + 4 * site.loopWaitMs,
    signal,
    log: (text) => append(run.directory.file('runbook.log'), `${maskValues(text)}\n`),
  };
  terminal.log(terminal.functions.join('\n'));
  const follow = async (step: ScriptStep): Promise<void> => {
    const { operation } = step;
    const wasByHand = await pasteStep(step, terminal, async () => operation && doByHand(operation, twin));
    if (!operation || wasByHand) return;
    await verifyEffect(operation, twin, reading);
    await storeFiles(operation, twin);
  };
  return all.map((operation) => {
    const own = left.splice(
      0,
      operation === all.at(-1) ? Infinity : left.findIndex((step) => step.operation === operation) + 1,
    );
    return {
      label: operation.do,
      carryOut: async () => {
        for (const step of own) await follow(step);
      },
    };
  });
}

/** A runbook ends with `verify-routes`. Operations after it that lead to the stack `before` are its rollback. */
function splitRollback(all: Operation[]): [Operation[], Operation[]] {
  const end = all.findIndex((one) => one.do === 'verify-routes') + 1;
  const isRollback = end > 0 && all.slice(end).some((one) => 'as' in one && one.as === 'before');
  return isRollback ? [all.slice(0, end), all.slice(end)] : [all, []];
}
