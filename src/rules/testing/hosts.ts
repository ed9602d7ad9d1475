import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { parse } from 'yaml';
import type { Host } from '../../targets/inspect/connect.js';
import type { HostProgram } from '../../targets/inspect/survey.js';
import { SECRET, writeCluster, type Change } from './sample.js';
import { wallNow } from '../../core/clock.js';

/** How the hosts of the sample cluster differ. `ROOT` in a text is the folder that stands for a host. */
export interface HostsVariation {
  change?: Change;
  /** By their paths below that folder. */
  files?: Record<string, string>;
  /** The units beside Patroni's that are not enabled. */
  disabled?: string[];
  /** What `systemctl show` says of Patroni's. */
  unit?: Record<string, string>;
  programs?: (usual: HostProgram[], host: string, root: string) => HostProgram[];
  dcsMembers?: string[];
  hasRest?: boolean;
}

const UNIT = { Restart: 'on-failure', RestartUSec: '100ms', KillMode: 'process', TimeoutStopUSec: '30s' };

/** The sample as three hosts. The scripts run here, in folders, with stand-ins for the programs that they ask. */
export async function sampleHosts(variation: HostsVariation = {}): Promise<{ hosts: Host[]; directory: string }> {
  const {
    change,
    files = {},
    unit,
    programs = (usual: HostProgram[]): HostProgram[] => usual,
    hasRest = true,
  } = variation;
  const directory = mkdtempSync(join(tmpdir(), 'hosts-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const sample = writeCluster(directory, change ? { change } : {});
  const texts = sample.patroni.map((path) => readFileSync(path, 'utf8'));
  const config = parse(texts[0] ?? '') as { bootstrap: { dcs: unknown }; postgresql: { pg_hba?: string[] } };
  const port = await serveRest(hasRest ? config.bootstrap.dcs : undefined);
  const members = (variation.dcsMembers ?? ['21', '22', '23']).map((last) => ({
    clientURLs: [`http://192.0.2.${last}:2379`],
  }));
  const hosts = texts.map((text, index) => {
    const [name, root] = [`db${index + 1}`, join(directory, `db${index + 1}`)];
    const shown = { ...UNIT, UnitFileState: 'enabled', FragmentPath: 'ROOT/patroni.service', ...unit };
    const all = {
      'patroni.yml': text.replace('watchdog:\n', 'watchdog:\n  device: ROOT/watchdog\n'),
      'haproxy.cfg': readFileSync(sample.haproxy, 'utf8'),
      'pg_hba.conf': config.postgresql.pg_hba?.join('\n') ?? '',
      'patroni.service': `[Service]\nEnvironment=KEY=${SECRET}-unit\nKillMode=process\nRestart=${shown.Restart}\n`,
      watchdog: '',
      'bin/systemctl': `#!/bin/sh\ncase $5 in ''|patroni*) ;; ${variation.disabled?.join('|') || 'none'}) exec echo UnitFileState=disabled;; *) exec echo UnitFileState=enabled;; esac\ncat <<'END'\n${Object.entries(
        shown,
      )
        .map((pair) => pair.join('='))
        .join('\n')}\nEND`,
      'bin/runuser': '#!/bin/sh\nshift 3; exec "$@"',
      'bin/modprobe': '#!/bin/sh',
      'bin/postgres': '#!/bin/sh\necho ROOT/pg_hba.conf',
      'bin/haproxy': '#!/bin/sh\necho HAProxy version 3.2.9-1',
      'bin/python': `#!/bin/sh\necho '${JSON.stringify({ members })}'`,
      ...files,
    };
    for (const [path, content] of Object.entries(all)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), content.replaceAll('ROOT', root), { mode: 0o755 });
    }
    const usual = [
      program(root, 'patroni', ['python', '/opt/venv/bin/patroni', 'patroni.yml'], 8008),
      program(root, 'postmaster', ['postgres'], 5432),
      program(root, 'haproxy', ['haproxy', '-Ws', '-f', 'haproxy.cfg'], 5000),
    ];
    return hostAt(root, { name, addresses: [`192.0.2.1${index + 1}`], programs: programs(usual, name, root) }, port);
  });
  return { hosts, directory };
}

/** Its pid is above the kernel's limit. */
export function program(root: string, name: HostProgram['name'], argv: string[], port: number): HostProgram {
  return {
    ...{ name, argv, pid: 2 ** 23, user: 'postgres', directory: root, unit: `${name}@shop.service` },
    executable: join(root, 'bin', argv[0] ?? ''),
    environment: { PGPASSWORD: `${SECRET}-variable` },
    startedAtMs: wallNow().getTime() + 60_000,
    listens: [{ address: '*', port }],
  };
}

function hostAt(root: string, survey: Pick<Host, 'name' | 'addresses' | 'programs'>, port: number): Host {
  const exec = ([command = '', ...words]: readonly string[]): Promise<unknown> => {
    const env = { PATH: `${root}/bin:${process.env['PATH']}` };
    const { status, stdout, stderr } = spawnSync(command, words, { env, encoding: 'utf8' });
    return Promise.resolve({ exitCode: status, stdout, stderr });
  };
  const tunnel = (): Promise<unknown> => Promise.resolve({ host: '127.0.0.1', port });
  return {
    ...survey,
    ref: { via: 'ssh', id: survey.name },
    login: { isRoot: true },
    remote: { exec },
    tunnel,
  } as unknown as Host;
}

async function serveRest(config: unknown): Promise<number> {
  const members = [1, 2, 3].map((node) => ({
    ...{ name: `db${node}`, host: `192.0.2.1${node}`, port: 5432, api_url: `http://192.0.2.1${node}:8008/patroni` },
    ...(node === 1 ? { role: 'leader', state: 'running' } : { role: 'replica', state: 'streaming' }),
  }));
  const status = {
    state: 'running',
    role: 'primary',
    server_version: 170_002,
    patroni: { version: '4.1.5', scope: 'shop' },
  };
  const answers: Record<string, unknown> = { '/patroni': status, '/config': config, '/cluster': { members } };
  const server = createServer(({ url = '' }, response) => response.end(config ? JSON.stringify(answers[url]) : ''));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}
