import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { isolationCommand } from './isolation.js';

/** The rules that a container with that name server would set. */
async function rulesWith(nameserver: string): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'isolation-'));
  writeFileSync(join(folder, 'resolv.conf'), `search .\nnameserver ${nameserver}\n`);
  writeFileSync(join(folder, 'iptables-restore'), '#!/bin/sh\ncat\n', { mode: 0o755 });
  const command = isolationCommand({ subnet: '10.89.0.0/24', gateway: '10.89.0.1' });
  const env = { PATH: `${folder}:${process.env['PATH']}` };
  return (await execa('sh', ['-c', command.replace('/etc/', `${folder}/`)], { env, lines: true })).stdout;
}

const CLOSED = [
  '*filter',
  '-A OUTPUT -d 224.0.0.18 -p 51 -j RETURN',
  '-A OUTPUT ! -o lo -d 10.89.0.1 -m conntrack --ctstate NEW -j REJECT',
  '-A OUTPUT ! -o lo ! -d 10.89.0.0/24 ! -p 112 -m conntrack --ctstate NEW -j REJECT',
  'COMMIT',
  '*mangle',
  '-A POSTROUTING -d 224.0.0.18 -p 51 -j RETURN',
  '-A POSTROUTING ! -o lo -d 10.89.0.1 -m conntrack --ctstate NEW -j DROP',
  '-A POSTROUTING ! -o lo ! -d 10.89.0.0/24 ! -p 112 -m conntrack --ctstate NEW -j DROP',
  'COMMIT',
];

it.each(['127.0.0.11', '10.89.0.10'])('keeps the gateway closed where the name server is %s', async (nameserver) => {
  expect(await rulesWith(nameserver)).toEqual(CLOSED);
});

it('lets only lookups through where the gateway is the name server', async () => {
  const lookups = (chain: string) =>
    `-A ${chain} -d 10.89.0.1 -p udp --dport 53 -m comment --comment engine-resolver -j RETURN`;
  expect(await rulesWith('10.89.0.1')).toEqual(
    CLOSED.toSpliced(6, 0, lookups('POSTROUTING')).toSpliced(1, 0, lookups('OUTPUT')),
  );
});
