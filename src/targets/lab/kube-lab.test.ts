import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { stringify } from 'yaml';
import { filesOf } from './files.js';
import { isKubeLab } from './kube-lab.js';

const NAME = 'patroni-chaos_lab';
const SERVER = 'https://127.0.0.1:24530';
const config = { clusters: [{ name: NAME, cluster: { server: SERVER } }] };

it.each([
  ['as the lab wrote it', JSON.stringify(config)],
  ['after `kubectl config` has rewritten it', stringify(config)],
])('knows a lab by its kubeconfig, %s', (_when, text) => {
  vi.stubEnv('PATRONI_CHAOS_STATE', mkdtempSync(join(tmpdir(), 'lab-')));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { folder } = filesOf(NAME);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'kubeconfig'), text);
  expect([isKubeLab(NAME, SERVER), isKubeLab(NAME, SERVER.slice(0, -1))]).toEqual([true, false]);
});
