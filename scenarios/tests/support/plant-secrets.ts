import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'vitest';
import { parse, stringify } from 'yaml';
import { patched } from '../../../src/cluster/components/patroni/node-config.js';
import { shellQuoted } from '../../../src/core/shell.js';
import type { Lab } from '../../../src/targets/lab/lab.js';
import { onHost, patronictl, troubleOf } from './lab.js';

/** Every planted secret begins with it, and goes on with the place where it was planted. */
const CANARY = /canary\w*/gi;
const FILE = '/etc/patroni/config.yml';

/** A careless script: it repeats its arguments as text, in a trace and in a log line of its own, and fails. */
const CARELESS = `#!/bin/bash
echo "cannot log in with $*: Permission denied" >&2
echo "ERROR: the server has refused $1" >&2
set -x
export STORE_PASS="canaryInScript1"
true --login "admin:canaryInScript2" "https://store.example/wal?signature=canaryInScript3"
exit 1`;
/** Fails once on each host, so that there is a leader in the end. */
const FENCE = `#!/bin/bash
[ -e /tmp/has-fenced ] && exit 0
touch /tmp/has-fenced
exec careless "$@"`;

const careless = (place: string, rest = ''): string => `/usr/local/bin/careless canary${place}7 ${rest}`.trim();

const DYNAMIC = {
  postgresql: {
    parameters: {
      archive_mode: 'always',
      archive_command: `STORE=canaryVariable7 ${careless('Archive', '-p canaryshort %p')}`,
      ssl_passphrase_command: 'echo canaryPassphrase7',
      'app.signing': 'canaryCustom7',
      log_min_duration_statement: '1min',
    },
    recovery_conf: {
      restore_command: careless('Restore', `--login='bob:canary Quoted7' "s3://wal/%f?sig=canaryQuery7" %p`),
      archive_cleanup_command: careless('Cleanup', '%r'),
      recovery_end_command: careless('RecoveryEnd'),
    },
    pg_hba: ['host all ldap 192.0.2.0/24 ldap ldapserver=ldap.example ldapbasedn="dc=a" ldapbindpasswd=canaryLdap7'],
  },
};

/** The log of db1 is in its journal, that of db2 in JSON, and that of db3 in CSV. */
const LOG_DESTINATIONS: Record<string, string> = { db2: 'jsonlog', db3: 'csvlog' };

function describeOwnSettings(host: string): Record<string, unknown> {
  const destination = LOG_DESTINATIONS[host];
  const callbacks = ['on_start', 'on_stop', 'on_role_change'].map(
    (name) => [name, careless('Callback', 'leader')] as const,
  );
  return {
    tags: { hook: 'https://hooks.example/notify?key=canaryTag7' },
    postgresql: {
      callbacks: { ...Object.fromEntries(callbacks), on_reload: '/no/such/program canaryMissing7' },
      before_stop: careless('BeforeStop', 'promoted'),
      pre_promote: '/usr/local/bin/fence canaryFence7',
      create_replica_methods: ['from_store', 'basebackup'],
      from_store: { command: careless('Replica'), envdir: 'canaryReplicaOption7' },
      ...(destination && { parameters: { logging_collector: 'on', log_destination: destination } }),
    },
  };
}

function install(lab: Lab, host: string, path: string, text: string): Promise<string> {
  return onHost(lab, host, `printf '%s\\n' ${shellQuoted(text)} | sudo -n tee ${path} >/dev/null`);
}

export function runSql(lab: Lab, host: string, sql: string): Promise<string> {
  return onHost(lab, host, `cd / && sudo -n -u postgres psql -Atc ${shellQuoted(sql)}`);
}

/** Puts a secret into every setting of a lab that is a command or a URL. Each command that runs fails. */
export async function plantSecrets(lab: Lab): Promise<void> {
  const plantOnHost = async (host: string): Promise<void> => {
    await install(lab, host, '/usr/local/bin/careless', CARELESS);
    await install(lab, host, '/usr/local/bin/fence', FENCE);
    const own = parse(await onHost(lab, host, `sudo -n cat ${FILE}`)) as Record<string, unknown>;
    await install(lab, host, FILE, stringify(patched(own, describeOwnSettings(host)), { version: '1.1' }));
    await onHost(lab, host, 'sudo -n chmod +x /usr/local/bin/careless /usr/local/bin/fence');
  };
  await Promise.all(lab.hosts.map(({ name }) => plantOnHost(name)));
  await install(lab, 'db1', '/tmp/dynamic.yml', stringify(DYNAMIC, { version: '1.1' }));
  await patronictl(lab, 'edit-config --force --quiet --apply /tmp/dynamic.yml');
  await runSql(lab, 'db3', `ALTER SYSTEM SET archive_command = '${careless('AlterSystem', '%p')}'`);
  await patronictl(lab, `reload --force ${lab.cluster}`);
  const countPending = async (): Promise<number> =>
    (await patronictl(lab, 'list -f tsv')).split('\n').filter((line) => line.includes('\t*')).length;
  await expect.poll(countPending, { timeout: 60_000, interval: 1000 }).toBe(lab.hosts.length);
  await patronictl(lab, `restart --force ${lab.cluster}`);
  await expect.poll(() => troubleOf(lab), { timeout: 60_000, interval: 1000 }).toEqual([]);
}

/** The options for a service with a secret in its command and in its URL. It prints these, and others of its own. */
export function describeService(port: number): string[] {
  const program = shellQuoted(join(import.meta.dirname, 'talkative.mjs'));
  const url = `http://127.0.0.1:${port}/orders?api_key=canaryQuery8`;
  return ['--app', `PORT=${port} PAYMENT_KEY=canarycommand node ${program}`, '--url', url];
}

/** The passwords that the lab has of its own. */
export async function readPasswords(lab: Lab): Promise<string[]> {
  return (await onHost(lab, 'db1', `sudo -n sed -n 's/^ *password: //p' ${FILE} | tr -d "'\\""`)).split('\n');
}

/** The texts of all files below a folder, by their paths. */
export function readFiles(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(folder, path), readFileSync(path, 'utf8')]));
}

/** Returns "PATH: SECRET, SECRET" for each text that has a planted secret, a password or a character that reorders text. */
export function findSecrets(texts: Record<string, string>, passwords: readonly string[]): string[] {
  return Object.entries(texts).flatMap(([path, text]) => {
    const found = new Set([
      ...(text.match(CANARY) ?? []),
      ...(text.match(/Quoted7/) ?? []),
      ...(passwords.some((one) => text.includes(one)) ? ['a password of the lab'] : []),
      ...(/\p{Bidi_Control}/u.test(text) ? ['a bidirectional control'] : []),
    ]);
    return found.size === 0 ? [] : `${path}: ${[...found].join(', ')}`;
  });
}
