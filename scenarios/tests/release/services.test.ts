import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import getPort from 'get-port';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { packageRoot } from '../../../src/core/paths.js';
import { contentHash, imageName, tagOf } from '../../../src/infra/images/build-context.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../support/cli.js';
import { tellRun } from '../../../src/verdict/judge/testing/tell-run.js';

const DIRECTORY = join(REPORTS, 'services');
const SHOP = 'node scenarios/tests/support/shop.mjs';
const TOKEN = 'not-for-any-report';
/** For our image of Patroni, which has Python and psql. */
const IN_IMAGE = `
import http.server, os, subprocess
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(500 if subprocess.call(['psql', os.environ['DSN'], '-qAtc', 'SELECT txid_current()']) else 200)
        self.end_headers()
http.server.ThreadingHTTPServer(('', 80), Handler).serve_forever()`;

async function run(name: string, keys: object, options: string[]) {
  const file = join(DIRECTORY, `${name}.yaml`);
  const load = { writesPerSecond: 10, readsPerSecond: 5 };
  const steps = [{ fault: 'operation', target: 'leader', operation: 'switchover', hold: 'until-failover' }];
  const expected = { leader: 'changes', writeOutage: 'any', lostWrites: 0 };
  mkdirSync(DIRECTORY, { recursive: true });
  writeFileSync(file, stringify({ name, load, steps, expect: expected, ...keys }));
  const { exitCode, stdout, stderr } = await startCli(['run', file, '--out', DIRECTORY, ...options], { TOKEN });
  const folder = join(DIRECTORY, name, 'latest');
  const result = JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8')) as RunResult;
  return { exitCode, output: stdout + stderr, folder, result };
}

async function describeShop(name: string) {
  const PORT = await getPort();
  return {
    name,
    command: SHOP,
    cwd: packageRoot(),
    env: { PORT, FLAW: name },
    url: `http://127.0.0.1:${PORT}/orders/{id}`,
    headers: { Authorization: 'Bearer ${TOKEN}' },
    stored: name === 'connects-late' ? undefined : 'SELECT name FROM orders;',
    wait: '20s',
  };
}

it('passes a service that reconnects, and leaves no process', async () => {
  const port = await getPort();
  const url = `http://127.0.0.1:${port}/orders`;
  const { exitCode, output, result } = await run('mended', {}, ['--app', `PORT=${port} ${SHOP} & wait`, '--url', url]);
  expect(exitCode, output).toBe(0);
  expect(tellRun(result)).toMatch(/^The service app was down for .* The data of app was not checked\./);
  await expect(fetch(url)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
});

it('fails services that keep a dead connection, exit, lose or double writes, and shows no secret', async () => {
  const names = ['mended', 'keeps-connection', 'exits', 'swallows-errors', 'doubles', 'connects-late'];
  const image = {
    name: 'image',
    image: imageName('patroni', tagOf(contentHash())),
    command: ['python3', '-c', IN_IMAGE],
    env: { DSN: '${DATABASE_URL}' },
    url: 'http://localhost/',
    rate: 2,
  };
  const clients = [...(await Promise.all(names.map(describeShop))), image];
  const { exitCode, output, result, folder } = await run('flawed', { clients }, ['--allow-commands']);
  expect(exitCode, output).toBe(1);
  expect(Object.fromEntries((result.clients ?? []).map((client) => [client.name, client]))).toMatchObject({
    mended: { state: 'recovered', lost: 0, doubled: 0, service: { unnoticed: false } },
    image: { state: 'recovered', lost: null, service: { unnoticed: false } },
    'connects-late': { state: 'recovered', service: { unnoticed: false } },
  });
  const { reason } = result.checks.find(({ name }) => name === 'clients') ?? {};
  expect(reason).toMatch(
    /keeps-connection had not recovered after .*HTTP 500: Error for Bearer \[hidden\]: .*not queryable/,
  );
  expect(reason).toMatch(/exits ended with exit code 1/);
  expect(reason).toMatch(/swallows-errors acknowledged [1-9].* never stored/);
  expect(reason).toMatch(/doubles has doubled: [1-9]/);
  expect(reason).not.toMatch(/service (mended|image|connects-late)/);
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  expect(files.filter((file) => readFileSync(join(file.parentPath, file.name)).includes(TOKEN))).toEqual([]);
  expect(readFileSync(join(folder, 'logs', 'client-mended.log'), 'utf8')).toContain('postgresql://app:[hidden]@');
});

it('injects no fault if the URL is wrong', async () => {
  const port = await getPort();
  const options = ['--app', `PORT=${port} ${SHOP}`, '--url', `http://127.0.0.1:${port}/oders`];
  const { exitCode, output, result } = await run('wrong-url', {}, options);
  expect(exitCode, output).toBe(3);
  expect(output).toContain('HTTP 404: Not Found');
  expect(result.faults).toEqual([]);
});

it('stops before the fault, and sends no more requests, if the service does not use the cluster', async () => {
  const service = { ...(await describeShop('no-database')), stored: undefined, startTimeout: '10s' };
  const { exitCode, output, result, folder } = await run('elsewhere', { clients: [service] }, ['--allow-commands']);
  const received = readFileSync(join(folder, 'logs', 'client-no-database.log'), 'utf8').match(/stored elsewhere/g);
  expect([exitCode, received?.length, result.faults], output).toEqual([3, 8, []]);
  expect(output).toMatch(/Another database may have received 8 requests[^]*DATABASE_URL/);
});
