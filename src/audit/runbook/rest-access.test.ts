import { exec, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { readInput } from '../../deployment/input/input.js';
import { Knowledge } from '../findings/knowledge.js';
import { planAudit } from '../plan/plan.js';
import { all, OBJECTIVES, replace, SECRET, writeCluster } from '../../rules/testing/sample.js';
import { chooseAllFixes } from '../testing/static-audit.js';

const root = mkdtempSync(join(tmpdir(), 'rest access-'));
const at = (name: string): string => join(root, name);
afterAll(() => rmSync(root, { recursive: true }));

beforeAll(() => {
  const make = (name: string, ...more: string[]): unknown => {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', `${name}.key`];
    const words = ['req', '-x509', ...key, '-subj', `/CN=${name}`, '-out', `${name}.crt`, ...more];
    return execFileSync('openssl', words, { cwd: root, stdio: 'pipe' });
  };
  const signed = ['-CA', 'ca.crt', '-CAkey', 'ca.key', '-addext'];
  make('ca');
  make('node', ...signed, 'subjectAltName=IP:127.0.0.1');
  make('ctl', ...signed, 'extendedKeyUsage=clientAuth');
});

/** The printed commands for a REST API on loopback, which these lines of db1.yml describe. */
async function commandsWith(restapi: string[], ctl: string[] = []): Promise<string[]> {
  const [ca, cert, key] = ['ca.crt', 'node.crt', 'node.key'].map((name) => readFileSync(at(name)));
  const requestCert = restapi.includes('verify_client: required');
  const server = createServer({ ca, cert, key, requestCert }, (_request, response) => response.end('{"pause": true}'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const block = (name: string, lines: string[]): string => [`${name}:`, ...lines].join('\n  ').replaceAll('~', root);
  const own = block('restapi', ['certfile: ~/node.crt', 'keyfile: ~/node.key', ...restapi]);
  const change = all(replace('mode: required', 'mode: off'), replace('restapi:', `${block('ctl', ctl)}\n${own}`));
  const input = await readInput({ patroni: writeCluster(mkdtempSync(at('files-')), { change }).patroni });
  const { runbook } = await new Knowledge(chooseAllFixes(await planAudit(input, OBJECTIVES))).conclude('audit.patch');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return (runbook?.steps ?? []).flatMap(({ commands }) =>
    commands.flatMap((one) => one.replace('localhost:8008', address).split('\n')),
  );
}

describe('under TLS with a private authority', () => {
  const [CA, REQUIRED] = ['cafile: ~/ca.crt', 'verify_client: required'];
  const LENT = /db1 env '\w+CERTFILE=.*node.crt' '\w+KEYFILE=.*node.key' patronictl -c \S+ pause --wait;/;
  const PLAIN = /db1 patronictl -c \S+ pause --wait;/;

  it.for([
    ['cafile', [CA], [], /https:\S+$/, PLAIN],
    ['optional certificates', [CA, 'verify_client: optional'], [], /https:\S+$/, LENT],
    ['required certificates', [CA, REQUIRED], [], /node.crt' '.*node.key'$/, LENT],
    ['those of ctl', [REQUIRED], ['cacert: ~/ca.crt', 'certfile: ~/ctl.crt', 'keyfile: ~/ctl.key'], /ctl.crt/, PLAIN],
    ['no authority', [], [], /https:\S+$/, /db1 patronictl -c \S+ edit-config --force -s pause=true;/],
  ] as const)('the pause can be made and seen with %s', async ([, restapi, ctl, request, pause]) => {
    const commands = await commandsWith([...restapi], [...ctl]);
    const [, status = ''] = /^ +db1\) on db1 (.*127\.0\.0\.1.*) ;;$/m.exec(commands.join('\n')) ?? [];
    const { stdout } = await promisify(exec)(status, { env: { PATH: process.env['PATH'] }, timeout: 20_000 });
    expect(stdout).toContain('{"pause": true}');
    expect(status).toMatch(request);
    expect(commands.find((one) => one.startsWith('{ paused ||'))).toMatch(pause);
    expect(commands.join()).not.toContain(SECRET);
  });
});
