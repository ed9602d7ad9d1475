import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { forgetSecrets } from '../../core/secrets/mask.js';
import { parseRequest } from '../request/request.js';
import { analyse } from './analyse.js';
import { checkCampaign } from './check-campaign.js';
import { resumeRequest, storeRequest } from './resume.js';

let out: string;
let state: string;
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'out-'));
  state = mkdtempSync(join(tmpdir(), 'state-'));
  vi.stubEnv('PATRONI_CHAOS_STATE', state);
  return () => {
    vi.unstubAllEnvs();
    for (const folder of [out, state]) rmSync(folder, { recursive: true, force: true });
  };
});

const listFiles = (folder: string) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((one) => one.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
const readAll = (folder: string) =>
  listFiles(folder)
    .map((file) => readFileSync(file, 'utf8'))
    .join();
const SET = ['postgresql.parameters.app.signer=walrus'];

it.each([[[]], [['replication=async,sync']]])('resumes a campaign with secrets, and the matrix %j', async (matrix) => {
  const options = { out, json: false, matrix, set: SET };
  const begun = await checkCampaign('switchover', options, await parseRequest(options));
  const store = await begun.openStore();
  await store.write(analyse({ ...begun.campaign, state: 'interrupted' }));
  expect(readAll(out)).not.toContain('walrus');
  expect(listFiles(join(state, 'originals')).map((file) => statSync(file).mode & 0o777)).toEqual([0o600, 0o600]);

  forgetSecrets();
  const moved = { out, json: false, resume: join(out, 'moved') };
  renameSync(store.path, moved.resume);
  const resume = async () => checkCampaign(undefined, moved, await parseRequest(moved));
  for (const { scenario } of (await resume()).cells) expect(scenario.stack.postgresql?.['app.signer']).toBe('walrus');
  rmSync(join(state, 'originals'), { recursive: true });
  await expect(resume()).rejects.toMatchObject({
    code: 'SECRET_MISSING',
    message: expect.stringContaining('app.signer') as string,
  });
  const given = { ...moved, set: SET };
  for (const { scenario } of (await checkCampaign('switchover', given, await parseRequest(given))).cells)
    expect(scenario.stack.postgresql?.['app.signer']).toBe('walrus');
});

it('resumes elsewhere with the file that the message names, and with no changed one', async () => {
  const file = join(state, 'own.yaml');
  const write = (sql: string) =>
    writeFileSync(file, `name: own\nsteps: [{ sql: ${sql} }]\nexpect: { leader: any, writeOutage: any }`);
  write('SELECT walrus');
  const begun = await checkCampaign(file, { out, json: false });
  const store = await begun.openStore();
  await store.write(analyse({ ...begun.campaign, state: 'interrupted' }));
  expect(readAll(out)).not.toContain('walrus');
  rmSync(join(state, 'originals'), { recursive: true });
  const resume = (name?: string) => checkCampaign(name, { out, json: false, resume: store.path });
  await expect(resume()).rejects.toMatchObject({ hint: expect.stringContaining('own.yaml') as string });
  expect((await resume(file)).cells[0]?.scenario.steps).toMatchObject([{ sql: 'SELECT walrus' }]);
  write('SELECT seal');
  await expect(resume(file)).rejects.toMatchObject({ code: 'RESUME' });
});

it('resumes a request with secrets, and names them where they are not kept', async () => {
  const request = { extraVars: { db_password: 'walrus', use_tls: true }, app: 'A_KEY=walrus ./serve', set: SET };
  await storeRequest(out, request);
  expect(readAll(out)).not.toContain('walrus');
  expect(await resumeRequest('audit', out, z.looseObject({}))).toEqual(request);
  rmSync(join(state, 'originals'), { recursive: true });
  await expect(resumeRequest('audit', out, z.looseObject({}))).rejects.toThrow(/extraVars\.db_password, app, set/);
});
