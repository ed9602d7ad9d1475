import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { AuditResult } from '../audit/result.js';
import { PLANTS, SECRET, writeCluster } from '../audit/testing/plants.js';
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
    expect(stdout).toContain('FAIL The files rule out 1 of 3 objectives.');
    expect(JSON.parse(read('audit.json')) as AuditResult).toMatchObject({ state: 'static', verdict: 'fail' });
    expect(read('junit.xml')).toContain('failures="1"');
  });

  it('writes no secret, and changes no file', async () => {
    const { options, latest, read } = cluster();
    const texts = () => [...options.patroni, options.haproxy].map((file) => readFileSync(file, 'utf8'));
    const before = texts();
    const { stdout } = await auditCommand(undefined, { ...options, rpo: 0 });
    expect(readdirSync(latest)).toHaveLength(6);
    expect([stdout, ...readdirSync(latest).map(read)].join('')).not.toContain(SECRET);
    expect(texts()).toEqual(before);
  });

  it("keeps a user's text from becoming markup", async () => {
    const { options, read } = cluster('<b>&');
    await auditCommand(undefined, { ...options, rpo: 0 });
    for (const file of ['report.html', 'report.md', 'junit.xml']) {
      expect(read(file)).toContain('&lt;b&gt;&amp;');
      expect(read(file)).not.toContain('<b>&');
    }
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

  it('refuses a directory without an audit', async () => {
    const { options } = cluster();
    await expect(auditCommand(undefined, { ...options, resume: options.out })).rejects.toThrow('directory of an audit');
  });
});
