import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fileLineOf, joinedText } from '../../deployment/programs/haproxy/files.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput } from '../../deployment/input/input.js';
import { remediesFor } from '../../audit/patch/remedies.js';
import { placeOf } from '../../deployment/input/places.js';
import { writeCluster } from '../testing/sample.js';

const MAIN = 'defaults\n  mode tcp\n  timeout connect 4s\n  timeout client 30m\n  timeout server 30m\n';
const servers = [1, 2, 3].map((node) => `  server db${node} 192.0.2.1${node}:5432 check port 8008`).join('\n');
const OPTIONS = '  default-server inter 2s fall 3 rise 2 on-marked-down shutdown-sessions';
const WRITES = `listen writes\n  bind *:5000\n  option httpchk GET /primary\n${OPTIONS}\n${servers}`;
const READS = `listen reads\n  bind *:5001\n  option httpchk GET /read-only?lag=16MB\n${OPTIONS}\n${servers}\n`;
const SOUND = { 'main.cfg': MAIN, 'conf.d/1-writes.cfg': WRITES, 'conf.d/2-reads.cfg': READS };

async function audit(files: Record<string, string>, given = ['main.cfg', 'conf.d']) {
  const directory = mkdtempSync(join(tmpdir(), 'haproxy-files-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  const input = await readInput({ ...writeCluster(directory), haproxy: given.map((name) => join(directory, name)) });
  return { input, directory, warnings: (await warningsOf(input, {})).filter(({ isGuess }) => !isGuess) };
}

describe('an HAProxy with several files', () => {
  it.each([
    ['each file', Object.keys(SOUND)],
    ['a folder', ['main.cfg', 'conf.d']],
    ['a folder and one of its files', ['main.cfg', 'conf.d', 'conf.d/2-reads.cfg']],
  ])('is read whole from %s', async (_name, given) => {
    const others = { 'conf.d/.0.cfg': WRITES, 'conf.d/0.cfg.bak': WRITES, 'conf.d/old.cfg/0.cfg': WRITES };
    const { input, warnings } = await audit({ ...SOUND, ...others }, given);
    expect(warnings).toEqual([]);
    expect(input.imported?.deployment.parsed.haproxy.haproxy).toMatchObject({
      write: { port: 5000 },
      read: { port: 5001 },
    });
    expect(input.stack.settings).toMatchObject({ haproxyTimeoutServer: '30m' });
  });

  it('has its warning and its patch in the file with the mistake', async () => {
    const broken = { ...SOUND, 'conf.d/1-writes.cfg': WRITES.replace('/primary', '/health') };
    const { input, warnings, directory } = await audit(broken);
    const edits = warnings.flatMap(({ fix }) => fix?.edits ?? []);
    expect(edits.map((edit) => placeOf(input, edit))).toEqual([expect.stringMatching(/conf\.d\/1-writes\.cfg:3$/)]);
    const { patch } = remediesFor(input, edits, { patchPath: 'audit.patch', version: '4.0.7' });
    execFileSync('patch', ['-p1', '-d', join(directory, 'conf.d')], { input: patch ?? '' });
    for (const [name, text] of Object.entries(SOUND)) expect(readFileSync(join(directory, name), 'utf8')).toBe(text);
  });

  it.each([
    [{ 'conf.d/3.cfg': `# more\n${servers}` }, /conf\.d\/3\.cfg:2:1: expected the start of a section, got server/],
    [{ 'conf.d/3.cfg': WRITES }, /3\.cfg:1:1: expected one listen writes, got a second; .*1-writes\.cfg:1$/],
    [{ 'conf.d/2-reads.cfg': READS.replace('2s', '{{ inter }}') }, /conf\.d\/2-reads\.cfg:4:\d+: expected a value/],
  ])('is refused at the line of its own file: %#', async (files, message) => {
    await expect(audit({ ...SOUND, ...files })).rejects.toThrow(message);
  });

  it('says that the ports may be in other files', async () => {
    await expect(audit(SOUND, ['main.cfg'])).rejects.toHaveProperty('hint', expect.stringContaining('conf.d'));
    await expect(audit({ 'conf.d/a.txt': '' }, ['conf.d'])).rejects.toThrow('has no file *.cfg');
  });

  it('finds each line of the joined text in its file', async () => {
    const text = fc.array(fc.stringMatching(/^[a-c]{0,3}$/)).map((lines) => lines.join('\n'));
    const property = fc.property(fc.array(text, { minLength: 1 }), (texts) => {
      const files = texts.map((one, index) => ({ path: String(index), text: one }));
      const expected = files.flatMap(({ path, text: one }) =>
        one.split('\n').map((_line, at) => ({ path, line: at + 1 })),
      );
      expect(
        joinedText({ files })
          .split('\n')
          .map((_line, at) => fileLineOf({ files }, at + 1)),
      ).toEqual(expected);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });
});
