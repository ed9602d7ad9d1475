import { chmodSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { CASES } from '../../rules/testing/cases.js';
import { auditSite, expectPasted, sample, snapshot, write, YML, type Files, type Site } from '../testing/mock-site.js';
import { all, drop, replace, SECRET } from '../../rules/testing/sample.js';

const NODES = ['db1', 'db2', 'db3'];
const NO_WATCHDOG = replace('mode: required', 'mode: off');
const each = (entry: (node: string) => [string, string]): Files => Object.fromEntries(NODES.map(entry));

async function audit(site: Site, prepare?: (base: string) => void) {
  const audited = await auditSite(site, prepare);
  const { runbook, remedies } = audited.result;
  assert(runbook);
  return { ...runbook, ...remedies, ...audited };
}

async function carryOut(site: Site) {
  const audited = await audit(site);
  return { ...audited, ...expectPasted(audited) };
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
    expect(said).not.toContain('edit by hand');
    const delayed = shared(
      replace(/^( *)data_dir/gm, '$1recovery_conf: { recovery_min_apply_delay: "${DELAY}" }\n$&'),
      (text, node) => `${text}DELAY=${node === 'db3' ? '4h' : '0'}\n`,
    );
    const one = await carryOut(delayed);
    expect(one.patch).toBeNull();
    expect(one.said).toMatch(/nofailover: true` under tags on db3, at \S+patroni.yml:\d+ \(other nodes share the file/);
  });

  it('lists each file, and says why', async () => {
    const { byHand } = await carryOut(sample({ change: replace('mode: required', `mode: off # ${SECRET}`) }));
    expect(byHand[0]).toMatch(/db1.yml:\d+, \S+db2.yml:\d+ and \S+db3.yml:\d+ \(.*secret/);
  });

  it('is all there is for the output of show-config', async () => {
    const { said } = await carryOut({ files: { shown: 'ttl: 30\n' }, hosts: {}, options: { showConfig: 'shown' } });
    expect(said).toContain('-s failsafe_mode=true');
    expect(said).not.toMatch(/\b(replace|patch|on db\d) /);
  });

  it('is a setting of the tool that writes the file, and is made on the hosts before the pause', async () => {
    const header = replace(/^/g, '# Ansible managed\n# https://pigsty.io\n');
    const change = all(NO_WATCHDOG, drop('failsafe'), replace('/primary', '/health'), header);
    const { patch, said, preconditions } = await carryOut(sample({ change }));
    expect(patch).toBeNull();
    expect(preconditions[2]).toMatch(/Pigsty writes .*db3.yml.* belongs in its variables/);
    expect(said).toMatch(
      /`patroni_watchdog_mode: required`.* in `\/etc\/patroni\/patroni.yml`.*pause --wait.*restart patroni.*`check: \/primary`.*reload haproxy.*of Pigsty, without running it: for `failsafe_mode: true`/s,
    );
  });
});
