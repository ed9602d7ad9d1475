import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../core/errors.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { findForegone } from '../../verdict/report/result/before-run.js';
import { readChoices } from './read-choices.js';

type Tree = Record<string, string>;

const node = (scope: string, name: string, address: string, more = ''): string => `scope: ${scope}
name: ${name}
restapi:
  listen: 0.0.0.0:8008
  connect_address: ${address}:8008
etcd3: { hosts: "192.0.2.21:2379,192.0.2.22:2379,192.0.2.23:2379" }
bootstrap:
  dcs: { ttl: 30, postgresql: { use_pg_rewind: true } }
postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${address}:5432
  data_dir: /data
  pg_hba: [host replication replicator 0.0.0.0/0 md5, host all all 0.0.0.0/0 md5]
  authentication:
    superuser: { username: postgres, password: one }
    replication: { username: replicator, password: two }
${more}`;

const proxy = (servers: string): string => `defaults
  mode tcp
  timeout connect 3s
  timeout client 30m
  timeout server 30m
listen writes
  bind *:5000
  option httpchk GET /primary
  default-server inter 2s fall 2 rise 2 on-marked-down shutdown-sessions
${servers}
`;

const PROXY = proxy([1, 2, 3].map((n) => `  server db${n} 192.0.2.1${n}:5432 check port 8008`).join('\n'));
const FENCE = '  pre_promote: /fence\n';

async function validate(files: Tree): Promise<string> {
  const options = { config: [writeTree(files)], rtoMs: 45_000 };
  const choices = await readChoices(options, 'leader-kill', { check: () => Promise.resolve() });
  return findForegone(await loadToRun(await findScenario('leader-kill'), choices))?.verdict ?? 'open';
}

/** The hint of the refusal, on one line. */
async function refuse(files: Tree): Promise<string> {
  const error = await validate(files).catch((thrown: unknown) => thrown);
  if (!(error instanceof UsageError)) throw new Error(`expected a refusal, got ${String(error)}`);
  return (error.hint ?? '').replaceAll(/\s+/g, ' ');
}

describe('the refusal of two clusters', () => {
  const files = {
    'shop.yml': node('shop', 'db1', '192.0.2.11'),
    'mail.yml': node('mail', 'mx1', '192.0.2.31', FENCE),
    'README.md': `# Install\n\n~~~\n${PROXY}~~~\n`,
  };

  it('asks once what both have in common, and names the cluster of any other question', async () => {
    const [common = '', own] = (await refuse(files)).split(/With `\S+ --cluster mail`/);
    expect(common.match(/Do applications connect through a proxy/g)).toHaveLength(1);
    expect(common).not.toContain('pre_promote');
    expect(own).toContain('pre_promote: measure without it');
    expect(own).not.toContain('proxy');
  });

  it('leaves nothing to ask once its steps are followed', async () => {
    const haproxy = join(writeTree({ 'haproxy.cfg': PROXY }), 'haproxy.cfg');
    expect(await validate({ ...files, 'audit-answers.yaml': `--cluster: shop\n--haproxy: ${haproxy}\n` })).toBe('open');
  });

  it('asks nothing about a cluster that fails anyway', async () => {
    const hint = await refuse({ ...files, 'mail.yml': files['mail.yml'].replace('ttl: 30', 'ttl: 100') });
    expect(hint).toContain('--cluster shop`');
    expect(hint).not.toContain('pre_promote');
  });
});

describe('the refusal of a template', () => {
  const files = {
    'patroni.yml.tpl': node('shop', '{{NAME}}', '{{ADDRESS}}', FENCE),
    'haproxy.cfg.tpl': `${PROXY}{{SERVERS}}\n`,
  };

  it('asks for the files of all templates, and only for the answers that those will need too', async () => {
    const hint = await refuse(files);
    expect(hint).toContain('--patroni: [FILE, FILE] --haproxy: [FILE, FILE]');
    expect(hint.match(/Question/g)).toHaveLength(1);
    expect(hint).toContain('pre_promote: measure without it');
  });

  it('leaves nothing to ask once its steps are followed', async () => {
    const copies = [1, 2, 3].map((n) => [`db${n}.yml`, node('shop', `db${n}`, `192.0.2.1${n}`, FENCE)] as const);
    const answers =
      '--patroni: [db1.yml, db2.yml, db3.yml]\n--haproxy: [haproxy.cfg]\npre_promote: measure without it\n';
    const followed = { ...files, ...Object.fromEntries(copies), 'haproxy.cfg': PROXY, 'audit-answers.yaml': answers };
    expect(await validate(followed)).toBe('open');
  });

  it('keeps its own advice if the placeholder is in another file', async () => {
    const hint = await refuse({ 'patroni.yml.tpl': files['patroni.yml.tpl'], 'haproxy.cfg': files['haproxy.cfg.tpl'] });
    expect(hint).toContain('--env-file: FILE');
    expect(hint).not.toContain('--patroni');
  });
});
