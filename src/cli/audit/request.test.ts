import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { requestOf, type AuditCommandOptions } from './request.js';

/** A directory as earlier releases wrote it, with the consent in its request. */
function stored(result: string | null, request: object): string {
  const path = mkdtempSync(join(tmpdir(), 'request-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const all = { allowFaults: true, seed: 1, startedAt: '', ...request };
  writeFileSync(
    join(path, 'request.json'),
    JSON.stringify({ schemaVersion: 1, directory: process.cwd(), request: all }),
  );
  if (result !== null) writeFileSync(join(path, result), '{}');
  return path;
}

const given = (options: object) => ({ out: '', json: false, ...options }) as AuditCommandOptions;
const ON_PROJECT = { compose: 'shop.yml', leader: 'db1' };

it.each([
  [{ compose: 'shop.yml' }, { runningProject: 'shop.yml' }],
  [{ compose: 'shop.yml', static: true }, { runningProject: 'shop.yml' }],
  [{ ssh: ['db1'] }, { ssh: ['db1'] }],
])('an audit only reads %j, whatever consent it has, and so does its --resume', async (place, source) => {
  const { request, kept } = await requestOf('audit', given({ ...place, allowFaults: true }));
  expect(request).toMatchObject({ source, target: undefined });
  const resumed = await requestOf('audit', given({ resume: stored('audit.json', kept) }));
  expect(resumed.request).toMatchObject({ source, target: undefined });
});

// Earlier releases ran drills as `audit --compose`.
it.each(['audit.json', 'drill.json'])('a drill stores no consent, and takes none from beside %s', async (result) => {
  const command = 'drill';
  const { kept } = await requestOf(command, given({ compose: 'shop.yml', allowFaults: true, allowCommands: true }));
  expect(JSON.stringify(kept)).not.toMatch(/allow/);
  const resume = stored(result, ON_PROJECT);
  expect((await requestOf(command, given({ resume }))).request.target?.options).toBe('--compose shop.yml');
  expect(readFileSync(join(resume, 'request.json'), 'utf8')).not.toMatch(/allow/);
  const again = await requestOf(command, given({ resume, allowFaults: true }));
  expect(again.request.target?.options).toBe('--compose shop.yml --allow-faults');
});

it.each([
  ['audit', 'drill.json', ON_PROJECT],
  ['audit', null, { ssh: ['db1'], leader: 'db1' }],
  ['audit', 'audit.json', ON_PROJECT],
  ['drill', 'audit.json', { runningProject: 'shop.yml' }],
  ['drill', null, { ssh: ['db1'] }],
] as const)("%s refuses the other command's directory with %s and %j", async (command, result, request) => {
  const resume = stored(result, request);
  await expect(requestOf(command, given({ resume }))).rejects.toMatchObject({
    code: 'RESUME',
    hint: `patroni-chaos ${command === 'audit' ? 'drill' : 'audit'} --resume ${resume}`,
  });
});

it('a drill that is resumed by other names of its hosts reads their files by those', async () => {
  const resume = stored('drill.json', { ssh: ['db1'], leader: 'db1' });
  expect((await requestOf('drill', given({ resume, ssh: ['admin@db1'] }))).kept.ssh).toEqual(['admin@db1']);
});
