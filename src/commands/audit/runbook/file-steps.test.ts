import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { readlinkSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, assert, describe, expect, it } from 'vitest';
import { readInput, type InputOptions } from '../input.js';
import { Knowledge } from '../knowledge.js';
import { planAudit } from '../plan.js';
import { CASES, type Case } from '../testing/cases.js';
import { fileCommandsOf } from '../testing/paste.js';
import { all, drop, OBJECTIVES, replace, SECRET, writeCluster, type Variation } from '../testing/sample.js';

const root = mkdtempSync(join(tmpdir(), 'file-steps-'));
afterAll(() => rmSync(root, { recursive: true }));

function write(path: string, text: string, mode = 0o640): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
}

// Like the real one, this ssh joins its words for a shell, and reads its input.
const SSH = `host=$2; shift 2
sh -c "$(printf %s "$*" | sed "s#/etc/#$HOSTS/$host/etc/#g")"; code=$?; cat > /dev/null; exit $code`;
write(join(root, 'bin/ssh'), `#!/bin/sh\n${SSH}`, 0o755);

type Files = Record<string, string>;

/** The audited files by their names, and the name of the file that lies at each `host/path`. */
interface Site {
  files: Files;
  hosts: Files;
  options: Pick<InputOptions, 'patroni' | 'envFile' | 'showConfig' | 'pgbouncer'> & { haproxy?: string[] };
  objectives?: Variation['objectives'];
}

const NODES = ['db1', 'db2', 'db3'];
const YML = 'etc/patroni/patroni.yml';
const CFG = 'PROXY/etc/haproxy/haproxy.cfg';
const NO_WATCHDOG = replace('mode: required', 'mode: off');
const each = (entry: (node: string) => [string, string]): Files => Object.fromEntries(NODES.map(entry));

function snapshot(directory: string): Files {
  const entries = readdirSync(directory, { recursive: true, encoding: 'utf8' }).flatMap((name) => {
    const [path, stat] = [join(directory, name), lstatSync(join(directory, name))];
    if (stat.isDirectory()) return [];
    return [
      [
        name,
        stat.isSymbolicLink() ? readlinkSync(path) : `${stat.mode.toString(8).slice(-3)} ${readFileSync(path, 'utf8')}`,
      ] as const,
    ];
  });
  return Object.fromEntries(entries);
}

function sample(variation: Variation): Site {
  const directory = mkdtempSync(join(root, 'sample-'));
  const { patroni, envFile, pgbouncer } = writeCluster(directory, variation);
  const names = patroni.map((_path, index) => `db${index + 1}.yml`);
  return {
    files: Object.fromEntries(
      readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]),
    ),
    hosts: { ...Object.fromEntries(names.map((name) => [`${name.slice(0, 3)}/${YML}`, name])), [CFG]: 'haproxy.cfg' },
    options: {
      patroni: names,
      haproxy: ['haproxy.cfg'],
      envFile: envFile && ['etcd.env'],
      pgbouncer: pgbouncer && 'pgbouncer.ini',
    },
    objectives: variation.objectives,
  };
}

async function audit({ files, hosts, options, objectives = OBJECTIVES }: Site, prepare?: (base: string) => void) {
  const base = mkdtempSync(join(root, 'site-'));
  const [own, far, patchPath] = [join(base, 'own'), join(base, 'hosts'), join(base, 'audit.patch')];
  mkdirSync(far);
  for (const [name, text] of Object.entries(files)) write(join(own, name), text);
  for (const [path, name] of Object.entries(hosts)) write(join(far, path), files[name] ?? '', 0o600);
  prepare?.(base);
  const inOwn = (name: string | readonly string[] | undefined): unknown =>
    typeof name === 'string' ? join(own, name) : name?.map(inOwn);
  const input = await readInput(Object.fromEntries(Object.entries(options).map(([key, name]) => [key, inOwn(name)])));
  const { runbook, patch, remedies } = await new Knowledge(await planAudit(input, objectives)).conclude(patchPath);
  assert(runbook);
  write(patchPath, patch ?? '');
  /** As a person who pastes all commands on files at once, and looks at no error. Returns what went wrong. */
  const paste = (way: 'forth' | 'back'): string => {
    const env = { PATH: `${root}/bin:${process.env['PATH']}`, HOSTS: far };
    const input = fileCommandsOf(runbook, way);
    return spawnSync('sh', { input, env, encoding: 'utf8', timeout: 20_000 }).stderr;
  };
  const said = [...runbook.preconditions, ...runbook.steps.flatMap(({ text, commands }) => [text, ...commands])];
  return { ...runbook, ...remedies, own, far, patch, paste, said: said.join('\n') };
}

/** Carries out the runbook and its rollback. Returns the files on the hosts that were changed in between. */
async function carryOut(site: Site) {
  const audited = await audit(site);
  const { own, far, paste, patch, patchCommand, said } = audited;
  const before = [snapshot(own), snapshot(far)] as const;
  const wanted = `${own}-patched`;
  cpSync(own, wanted, { recursive: true });
  if (patchCommand) expect(spawnSync('sh', ['-c', patchCommand.replace(own, wanted)]).status).toBe(0);
  const patched = Object.entries(site.hosts).flatMap(([path, name]) => {
    const text = readFileSync(join(wanted, name), 'utf8');
    return text === site.files[name] ? [] : [[path, `600 ${text}`] as const];
  });
  expect(patched.length > 0).toBe(patch !== null);
  expect(paste('forth')).toBe('');
  const now = Object.entries(snapshot(far)).filter(([path]) => !/\.(before|after)-\w+$/.test(path));
  expect(Object.fromEntries(now)).toEqual({ ...before[1], ...Object.fromEntries(patched) });
  expect(paste('back')).toBe('');
  expect([snapshot(own), snapshot(far)]).toEqual(before);
  expect(said).not.toContain(SECRET);
  return { ...audited, changed: Object.fromEntries(patched) };
}

/** One file for all nodes, each with an env file. */
function shared(change = NO_WATCHDOG, ofEnv = all()): Site {
  const { files } = sample({ change: all(drop('^name:|connect_address'), change) });
  const env = (node: string): string =>
    `PATRONI_NAME=${node}\nPATRONI_RESTAPI_CONNECT_ADDRESS=192.0.2.1${node[2]}:8008\nPATRONI_POSTGRESQL_CONNECT_ADDRESS=192.0.2.1${node[2]}:5432\n`;
  return {
    files: { 'patroni.yml': files['db1.yml'] ?? '', ...each((node) => [`${node}.env`, ofEnv(env(node), node)]) },
    hosts: {
      ...each((node) => [`${node}/${YML}`, 'patroni.yml']),
      ...each((node) => [`${node}/etc/env`, `${node}.env`]),
    },
    options: { patroni: ['patroni.yml'], envFile: NODES.map((node) => `${node}.env`) },
  };
}

describe('the printed commands change exactly the patched files, and the rollback restores them', () => {
  const fixable = Object.entries<Case>(CASES).filter(([, { rules, isByHand }]) => rules.length > 0 && !isByHand);
  it.for(fixable)('for %s', async ([, one]) => {
    await carryOut(sample(one));
  });

  it('for a shared file, which gets a line of pg_hba once', async () => {
    const { changed, said } = await carryOut(shared(all(NO_WATCHDOG, CASES['hba-lacks-rewind'].change)));
    expect(Object.keys(changed)).toEqual(NODES.map((node) => `${node}/${YML}`));
    const lines = changed[`db2/${YML}`]?.match(/- host .*/g) ?? [];
    expect([lines.length > 0, lines]).toEqual([true, [...new Set(lines)]]);
    expect(said).not.toContain('.env');
  });

  it('for folders whose files have the same, odd names', async () => {
    const { files } = sample({ change: all(NO_WATCHDOG, drop('failsafe')) });
    const parts = NODES.flatMap((node) => {
      const text = files[`${node}.yml`] ?? '';
      const watchdog = /^watchdog:\n( .*\n)+/m.exec(text)?.[0] ?? '';
      const texts = {
        'a.yml': text.replace(watchdog, ''),
        "it's $(a) b.yml": watchdog,
        'z.yml': 'log:\n  level: INFO\n',
      };
      return Object.entries(texts).map(([name, part]) => [`${node}/etc/patroni/${name}`, `-${node}: x/${name}`, part]);
    });
    const { changed, said } = await carryOut({
      files: Object.fromEntries(parts.map(([, name = '', text = '']) => [name, text])),
      hosts: Object.fromEntries(parts.map(([path = '', name = '']) => [path, name])),
      options: { patroni: NODES.map((node) => `-${node}: x`) },
    });
    expect(Object.keys(changed)).toHaveLength(6);
    expect(said).toContain('patronictl -c /etc/patroni list');
  });

  it.for(['conf.d', 'conf.d/writes.cfg'])("for HAProxy's main file and %s", async (further) => {
    const { files, hosts, options } = sample({ change: replace('/primary', '/health') });
    const [main = '', writes = ''] = files['haproxy.cfg']?.split(/^(?=listen writes)/m) ?? [];
    const { changed, said } = await carryOut({
      files: { ...files, 'haproxy.cfg': `# Ansible managed\n${main}`, 'conf.d/writes.cfg': writes },
      hosts: { ...hosts, 'PROXY/etc/haproxy/conf.d/writes.cfg': 'conf.d/writes.cfg' },
      options: { ...options, haproxy: ['haproxy.cfg', further] },
    });
    expect(Object.keys(changed)).toEqual(['PROXY/etc/haproxy/conf.d/writes.cfg']);
    expect(said).toContain('haproxy -c -f /etc/haproxy/haproxy.cfg -f /etc/haproxy/conf.d/writes.cfg ||');
  });

  it('for a line with a colon in its comment', async () => {
    const { changed } = await carryOut(sample({ change: replace('mode: required', 'mode: off  # Allowed: off, on') }));
    expect(changed[`db3/${YML}`]).toContain('mode: required  # Allowed: off, on');
  });

  it('through symbolic links, which stay', async () => {
    const paths = ['own/db1.yml', `hosts/db1/${YML}`];
    const { paste, far, own } = await audit(sample({ change: NO_WATCHDOG }), (base) => {
      for (const path of paths.map((one) => join(base, one))) {
        renameSync(path, `${path}.real`);
        chmodSync(`${path}.real`, 0o604);
        symlinkSync(`${path}.real`, path);
      }
    });
    const before = [snapshot(own), snapshot(far)] as const;
    expect(paste('forth')).toBe('');
    const real = `db1/${YML}.real`;
    expect(snapshot(far)).toMatchObject({
      [`db1/${YML}`]: join(far, real),
      [real]: before[1][real]?.replace('mode: off', 'mode: required'),
    });
    expect([paste('back'), snapshot(own), snapshot(far)]).toEqual(['', ...before]);
  });
});

describe('a runbook that is pasted whole', () => {
  it('replaces no file of a host that differs, nor of the hosts after it, and the rollback none either', async () => {
    const { paste, far } = await audit(sample({ change: NO_WATCHDOG }));
    write(join(far, 'db1', YML), 'password: another\n');
    const before = snapshot(far);
    expect(paste('forth')).toContain('STOPPED');
    expect(snapshot(far)).toEqual(before);
    paste('back');
    expect(snapshot(far)).toEqual(before);
  });

  it('goes on from the host that stopped it, once that has the audited file', async () => {
    const { paste, far, own } = await audit(sample({ change: NO_WATCHDOG }));
    const [path, before] = [join(far, 'db2', YML), [snapshot(own), snapshot(far)]];
    const audited = readFileSync(path, 'utf8');
    write(path, 'password: another\n');
    expect(paste('forth')).toContain('STOPPED');
    write(path, audited);
    paste('forth');
    for (const node of NODES) expect(readFileSync(join(far, node, YML), 'utf8')).toContain('mode: required');
    expect([paste('back'), snapshot(own), snapshot(far)]).toEqual(['', ...before]);
  });

  it('keeps in the rollback a line that was added to a file after the change', async () => {
    const { paste, far } = await audit(sample({ change: NO_WATCHDOG }));
    const path = join(far, 'db2', YML);
    paste('forth');
    write(path, `${readFileSync(path, 'utf8')}# Added later.\n`);
    expect(paste('back')).toContain('STOPPED');
    expect(readFileSync(path, 'utf8')).toContain('Added later');
  });

  it('patches and copies nothing if a file has changed since the audit', async () => {
    const { paste, far, own } = await audit(sample({ change: drop('failsafe') }));
    for (const path of [join(own, 'db1.yml'), join(far, 'db1', YML)])
      write(path, `# New.\n${readFileSync(path, 'utf8')}`);
    const before = [snapshot(own), snapshot(far)];
    expect(paste('forth')).toContain('STOPPED');
    expect([snapshot(own), snapshot(far)]).toEqual(before);
  });

  it.for([
    ['a new line', drop('failsafe')],
    ['a check of the same length', replace('/primary', '/replica')],
  ] as const)('twice can still be taken back, with %s', async ([, change]) => {
    const { paste, far, own } = await audit(sample({ change }));
    const before = [snapshot(own), snapshot(far)];
    paste('forth');
    const once = snapshot(far);
    paste('forth');
    expect(snapshot(far)).toEqual(once);
    expect([paste('back'), snapshot(own), snapshot(far)]).toEqual(['', ...before]);
  });
});

it('copies nothing to the host on which the audited file was patched in place, and goes on to the next', async () => {
  const { paste, far, own } = await audit(sample({ change: NO_WATCHDOG }), (base) => {
    rmSync(join(base, 'hosts/db1', YML));
    symlinkSync(join(base, 'own/db1.yml'), join(base, 'hosts/db1', YML));
  });
  const before = [snapshot(own), snapshot(far)];
  expect(paste('forth')).toBe('');
  expect(readdirSync(dirname(join(far, 'db1', YML)))).toEqual(['patroni.yml']);
  for (const node of NODES) expect(readFileSync(join(far, node, YML), 'utf8')).toContain('mode: required');
  expect([paste('back'), snapshot(own), snapshot(far)]).toEqual(['', ...before]);
});

describe('an edit that no patch makes', () => {
  it('names its variable, and restarts Patroni', async () => {
    const { patch, said, steps } = await carryOut(shared(all(), replace('13:8008', '12:8008')));
    expect(patch).toBeNull();
    expect(said).toMatch(/db3\.env:2 \(it is set by `PATRONI_RESTAPI_CONNECT_ADDRESS`/);
    expect(steps.flatMap(({ operation }) => operation?.do ?? []).join(' ')).toContain(
      'copy-patroni pause restart-patroni verify-device resume verify-settings',
    );
  });

  it('is for one node, whose file others share', async () => {
    const listen = replace(/$/g, 'PATRONI_POSTGRESQL_LISTEN=0.0.0.0:5432\n', 'db1', 'db2');
    const { patch, said } = await carryOut(shared(replace(/listen: .*:5432/g, 'listen: 127.0.0.1:5432'), listen));
    expect(patch).toContain('+  listen: 0.0.0.0:5432');
    expect(said).not.toContain('by hand');
    const delayed = shared(
      replace(/^( *)data_dir/gm, '$1recovery_conf: { recovery_min_apply_delay: "${DELAY}" }\n$&'),
      (text, node) => `${text}DELAY=${node === 'db3' ? '4h' : '0'}\n`,
    );
    const one = await carryOut(delayed);
    expect(one.patch).toBeNull();
    expect(one.said).toMatch(/nofailover: true` on db3, at \S+patroni.yml:\d+ \(other nodes share the file/);
  });

  it('lists each file, and says why', async () => {
    const { byHand } = await carryOut(sample({ change: replace('mode: required', `mode: off # ${SECRET}`) }));
    expect(byHand).toEqual([expect.stringMatching(/db1.yml:\d+, \S+db2.yml:\d+ and \S+db3.yml:\d+ \(.*secret/)]);
  });

  it('is all there is for the output of show-config', async () => {
    const { said } = await carryOut({ files: { shown: 'ttl: 30\n' }, hosts: {}, options: { showConfig: 'shown' } });
    expect(said).toContain('-s failsafe_mode=true');
    expect(said).not.toMatch(/\b(replace|patch|on db\d) /);
  });

  it('is a setting of the tool that writes the file, which runs in the pause', async () => {
    const header = replace(/^/g, '# Ansible managed\n# https://pigsty.io\n');
    const change = all(NO_WATCHDOG, drop('failsafe'), replace('/primary', '/health'), header);
    const { patch, said, preconditions } = await carryOut(sample({ change }));
    expect(patch).toBeNull();
    expect(preconditions[2]).toMatch(/Pigsty writes .*db3.yml.* belongs in its variables/);
    expect(said).toMatch(
      /pause --wait.*`patroni_watchdog_mode: required`.*restart patroni.*`check: \/primary`.*reload haproxy.*with Pigsty: for `failsafe_mode: true`/s,
    );
  });
});
