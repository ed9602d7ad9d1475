import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { AuditResult } from '../../audit/result.js';
import { PLANTS, SECRET, writeCluster } from '../../audit/testing/plants.js';
import { auditCommand } from './audit.js';

const ASYNCHRONOUS = PLANTS.find(({ rule }) => rule === 'asynchronous');

function cluster(prefix = 'audit-') {
  const out = mkdtempSync(join(tmpdir(), prefix));
  const options = { ...writeCluster(out, ASYNCHRONOUS), out, static: true, json: false };
  const latest = join(out, 'audit', 'latest');
  return { options, latest, read: (file: string) => readFileSync(join(latest, file), 'utf8') };
}

describe('audit --static', () => {
  it('ends with 1 only where the files rule out an objective', async () => {
    const { options, read } = cluster();
    expect(await auditCommand(undefined, options)).toMatchObject({ exitCode: 0 });
    const { exitCode, stdout } = await auditCommand(undefined, { ...options, rpo: 0 });
    expect(exitCode).toBe(1);
    expect(stdout).toContain('FAIL A failover can lose acknowledged writes, which rules out RPO 0.');
    expect(JSON.parse(read('audit.json')) as AuditResult).toMatchObject({ state: 'static', verdict: 'fail' });
    expect(read('junit.xml')).toContain('failures="1"');
  });

  it('shows each advice with its preconditions and cost, and a runbook that is not tried', async () => {
    const { options, read } = cluster();
    const short = await auditCommand(undefined, { ...options, rpo: 0 });
    expect(short.stdout).toMatch(/db1\.yml:\d+\s+(· )?asynchronous\n/);
    expect(short.stdout).not.toMatch(/synchronous_mode: true|edit-config/);
    const { stdout } = await auditCommand(undefined, { ...options, rpo: 0, verbose: true });
    const { warnings, runbook } = JSON.parse(read('audit.json')) as AuditResult;
    const letters = (text: string) => text.replaceAll(/<\/?code>|&#?\w+;|[^a-z]/gi, '');
    const terms = warnings.flatMap(({ fix }) => (fix ? [fix.cost, ...(fix.preconditions ?? [])] : []));
    expect(terms.length).toBeGreaterThan(1);
    for (const page of [stdout, ...['report.html', 'report.md', 'runbook.md', 'junit.xml'].map(read)]) {
      for (const term of [...terms, 'edit-config', 'Not tried']) expect(letters(page)).toContain(letters(term));
    }
    expect(read('runbook-script.md')).toMatch(/step 2 &&\s+\( passed=true\s+is_cluster shop/);
    expect(runbook?.status).toBe('not-tried');
    expect(read('runbook.patch')).toContain('+    synchronous_mode: true');
  });

  it('reads Latin-1 where the program does, and patches such a file byte for byte', async () => {
    const { options, latest } = cluster();
    const [envFile, pgbouncer] = [join(options.out, 'patroni.env'), join(options.out, 'pgbouncer.ini')];
    const wrong = `# Gr\xf6\xdfe \xe2\x82\xac\n${readFileSync(options.haproxy, 'latin1')}`
      .replace(' on-marked-down shutdown-sessions', '')
      .replace('GET /primary', 'GET /health # Pr\xfcfung');
    writeFileSync(options.haproxy, wrong, 'latin1');
    writeFileSync(envFile, '# Größe\nA=1 # für uns\n', 'latin1');
    writeFileSync(pgbouncer, '; Größe\n[databases]\n* = host=127.0.0.1\n[pgbouncer]\nlisten_port = 6432\n', 'latin1');
    await auditCommand(undefined, { ...options, envFile: [envFile], pgbouncer });
    execFileSync('patch', ['--binary', '-p1', '-d', options.out, '-i', join(latest, 'audit.patch')]);
    const patched = readFileSync(options.haproxy, 'latin1');
    expect(patched).toContain('# Gr\xf6\xdfe \xe2\x82\xac\n');
    expect(patched).toContain('/primary # Pr\xfcfung\n');

    const [first = ''] = options.patroni;
    writeFileSync(first, `---\n# Größe\n${readFileSync(first, 'latin1')}`, 'latin1');
    await expect(auditCommand(undefined, options)).rejects.toThrow('db1.yml:2:5: expected a patroni.yml in UTF-8');
  });

  it('says in its result that HAProxy has not checked its file, where no engine answers', async () => {
    const { options, read } = cluster();
    await auditCommand(undefined, options);
    expect(read('report.md')).toContain('HAProxy has not checked');
  });

  it('takes thousands of backends of other services', async () => {
    const { options, read } = cluster();
    const backends = Array.from(
      { length: 2500 },
      (_one, n) => `backend w${n}\n  server s 198.51.100.1:${10_000 + n}\n`,
    );
    writeFileSync(options.haproxy, readFileSync(options.haproxy, 'utf8') + backends.join(''));
    await auditCommand(undefined, options);
    expect(read('audit.json')).toContain('backend w19 and 2480 more');
  });

  it('never says PASS', async () => {
    const { options, read } = cluster();
    const { stdout } = await auditCommand(undefined, { ...options, ...writeCluster(options.out) });
    for (const page of [stdout, ...['report.html', 'report.md', 'junit.xml'].map(read)]) {
      expect(page).toContain('Nothing found in the files');
      expect(page).not.toContain('PASS');
    }
  });

  it('writes no secret, and changes no file', async () => {
    const { options, latest, read } = cluster();
    const texts = () => [...options.patroni, options.haproxy].map((file) => readFileSync(file, 'utf8'));
    const before = texts();
    const { stdout } = await auditCommand(undefined, { ...options, rpo: 0 });
    expect(readdirSync(latest)).toHaveLength(10);
    expect([stdout, ...readdirSync(latest).map(read)].join('')).not.toContain(SECRET);
    expect(texts()).toEqual(before);
  });

  it("keeps a user's text from becoming markup", async () => {
    const { options, read } = cluster('<b>&');
    await auditCommand(undefined, { ...options, rpo: 0 });
    for (const file of ['report.html', 'report.md', 'junit.xml']) {
      expect(read(file)).toContain('&lt;b&gt;&amp;');
      // Markdown shows a fenced block as it is.
      const text = file.endsWith('.md') ? read(file).replaceAll(/^ *```$[^]*?^ *```$/gm, '') : read(file);
      expect(text).not.toContain('<b>&');
    }
  });
});

describe('audit --accept', () => {
  const REASON = 'we can <replay> orders=yes';

  it('lists the warning with its reason, drops its fix, and leaves the objective missed, also when resumed', async () => {
    const { options, latest, read } = cluster();
    const accept = [`asynchronous=${REASON}`, 'no-rewind=long ago'];
    const first = await auditCommand(undefined, { ...options, rpo: 0, accept });
    const resumed = await auditCommand(undefined, { resume: latest, out: '', static: true, json: false });
    for (const { exitCode, stdout = '' } of [first, resumed]) {
      expect(exitCode).toBe(1);
      expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
        /You have accepted the cause\. .*Accepted, but not found: no-rewind\./,
      );
    }
    const result = JSON.parse(read('audit.json')) as AuditResult;
    expect(result).toMatchObject({
      warnings: [{ rule: 'asynchronous', severity: 'data-loss', accepted: REASON }],
      unmatchedAcceptances: ['no-rewind'],
    });
    expect(result.objectives.find(({ name }) => name === 'rpo')?.state).toBe('missed');
    expect(readdirSync(latest)).not.toContain('audit.patch');
    for (const file of ['report.html', 'report.md', 'junit.xml']) {
      expect(read(file)).toContain('we can &lt;replay&gt; orders=yes');
      expect(read(file)).toContain('Accepted, but not found: no-rewind.');
    }
  });

  it('puts the gravest warning first, and an accepted one last', async () => {
    const { options, read } = cluster();
    writeFileSync(
      options.haproxy,
      readFileSync(options.haproxy, 'utf8').replaceAll(' on-marked-down shutdown-sessions', ''),
    );
    const namesWith = async (accept: string[]): Promise<string[]> => {
      await auditCommand(undefined, { ...options, rto: 45_000, rpo: 0, accept });
      return (JSON.parse(read('audit.json')) as AuditResult).warnings.map(({ rule }) => rule);
    };
    expect(await namesWith([])).toEqual(['asynchronous', 'no-shutdown-sessions']);
    expect(await namesWith(['asynchronous=ours'])).toEqual(['no-shutdown-sessions', 'asynchronous']);
    expect(read('audit.patch')).toContain('shutdown-sessions');
    expect(read('audit.patch')).not.toContain('synchronous_mode: true');
  });
});

describe('audit --resume', () => {
  it('refuses a configuration that has changed', async () => {
    const { options, latest } = cluster();
    await auditCommand(undefined, options);
    writeFileSync(options.haproxy, readFileSync(options.haproxy, 'utf8').replaceAll('inter 1s', 'inter 2s'));
    const resumed = auditCommand(undefined, { resume: latest, out: '', static: false, json: false });
    await expect(resumed).rejects.toThrow('has changed since this audit began');
  });

  it('goes on where only the notes on the import are worded otherwise', async () => {
    const { options, latest, read } = cluster();
    await auditCommand(undefined, options);
    const earlier = read('stack.yaml').replaceAll('assumed: ', 'assumed: once ');
    expect(earlier).not.toBe(read('stack.yaml'));
    writeFileSync(join(latest, 'stack.yaml'), earlier);
    const resumed = await auditCommand(undefined, { resume: latest, out: '', static: true, json: false });
    expect(resumed.exitCode).toBe(0);
  });

  it('leaves an audit whose twin had no layout as it is, and begins another', async () => {
    const { options, latest, read } = cluster();
    await auditCommand(undefined, options);
    const [old, page] = [realpathSync(latest), read('audit.json')];
    writeFileSync(join(old, 'stack.yaml'), 'profile: production\n');
    await auditCommand(undefined, { resume: latest, out: '', static: true, json: false });
    expect(read('stack.yaml')).toContain('layout:');
    expect(readFileSync(join(old, 'audit.json'), 'utf8')).toBe(page);
  });

  it('refuses a directory without an audit', async () => {
    const { options } = cluster();
    await expect(auditCommand(undefined, { ...options, resume: options.out })).rejects.toThrow('directory of an audit');
  });
});
