import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { skipWithout } from '../../support/platform.js';
import { runWithoutBridge } from '../../support/without-bridge.js';

const OUT_OF_REACH = 'its virtual IP is out of reach';

let socket: string;

beforeEach(async (context) => {
  await skipWithout(context, 'host-engine', 'mounts');
  socket = (await connectEngine()).url.replace('unix://', '');
});

it('measures a failover with only the published ports in reach', async () => {
  const args = ['run', 'leader-kill', '--json', '--out', join(REPORTS, 'laptop')];
  const { exitCode, stdout, stderr } = await runWithoutBridge(args, socket);
  expect(exitCode, `${stderr}\n${stdout}`).toBe(0);
  const { verdict, leader, harness } = JSON.parse(stdout) as RunResult;
  expect(verdict).toBe('pass');
  expect(leader.after).not.toBe(leader.before);
  // The engine's load came from a container, as it has to from a virtual machine.
  expect(harness.machine?.unknownMs ?? 0).toBeLessThan((harness.machine?.measuredMs ?? 0) / 2);
});

it('finds out by trying that the bridge is out of reach, although the kernel is the same', async () => {
  const doctor = ['doctor', '--json'];
  expect((await runWithoutBridge(doctor, socket)).stdout).toContain(OUT_OF_REACH);
  expect((await startCli(doctor)).stdout).not.toContain(OUT_OF_REACH);
});
