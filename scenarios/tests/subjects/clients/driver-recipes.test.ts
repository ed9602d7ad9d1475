import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import getPort from 'get-port';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { packageRoot } from '../../../../src/core/paths.js';
import { readSection } from '../../../../src/dev/tables/write-page.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { imageName } from '../../../../src/infra/images/build-context.js';
import { ensureImages } from '../../../../src/infra/images/images.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';

const DIRECTORY = join(REPORTS, 'driver-recipes');
/** HAProxy closes no session, and keeps a demoted leader for 12 s, so only the recipes can free the pools. */
const SETTINGS = { haproxyOnMarkedDown: '', haproxyInter: '3s', haproxyFastinter: '3s', haproxyFall: 4 };
const STEPS = [
  { fault: 'operation', target: 'leader', operation: 'switchover', hold: '25s' },
  { fault: 'kill', target: 'leader', hold: 'until-failover' },
  { heal: 'all' },
  { wait: 'until-recovered' },
  { wait: '5s' },
  { fault: 'partition', target: 'leader', hold: '55s' },
  { heal: 'all' },
];

function readRecipe(driver: string): string {
  const block = readSection('docs/reference/drivers.md', driver).trim();
  return block.split('\n').slice(1, -1).join('\n');
}

function readUser(file: string): string {
  return readFileSync(join(packageRoot(), 'scenarios/tests/support/recipe-users', file), 'utf8');
}

/** A shell script that writes the files into an empty folder, and runs the command there. */
function pasteAndRun(files: Record<string, string>, command: string): string {
  const writes = Object.entries(files).map(([name, text]) => `cat > ${name} << 'END'\n${text}\nEND`);
  return ['cd "$(mktemp -d)"', ...writes, command].join('\n');
}

async function describeNodeService(name: string, recipe: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'patroni-chaos-test-'));
  symlinkSync(join(packageRoot(), 'node_modules'), join(cwd, 'node_modules'));
  writeFileSync(join(cwd, 'db.mjs'), recipe);
  writeFileSync(join(cwd, 'main.mjs'), readUser('main.mjs').replace('../../../../compose/examples/drivers/', './'));
  const PORT = await getPort();
  return { name, cwd, command: 'node main.mjs', env: { PORT }, url: `http://127.0.0.1:${PORT}/orders/{id}` };
}

async function describeContainers() {
  const { tag } = await ensureImages(await connectEngine(), { targets: ['client-psycopg', 'client-pgjdbc'] });
  const python = pasteAndRun(
    { 'db.py': readRecipe('psycopg'), 'main.py': readUser('main.py') },
    'unset PGTARGETSESSIONATTRS; DATABASE_URL=postgresql:// exec python3 main.py',
  );
  const java = pasteAndRun(
    { 'Db.java': readRecipe('pgjdbc'), 'Main.java': readUser('Main.java') },
    [
      'export CLASSPATH=".:$(printf "/usr/share/java/%s.jar:" postgresql HikariCP slf4j-api slf4j-simple)"',
      'hosts=$(echo "$PGHOST" | sed "s/,\\|$/:${PGPORT%%,*}&/g")',
      'export JDBC_URL="jdbc:postgresql://$hosts/$PGDATABASE?user=$PGUSER&password=$PGPASSWORD"',
      'javac *.java && exec java -Xmx48m -XX:TieredStopAtLevel=1 Main',
    ].join('\n'),
  );
  return ['haproxy', 'libpq'].flatMap((route) => [
    { name: `psycopg-${route}`, image: imageName('client-psycopg', tag), command: python, route },
    { name: `pgjdbc-${route}`, image: imageName('client-pgjdbc', tag), command: java, route },
  ]);
}

it("the manual's recipes survive a demoted leader, a dead one and a silent cut", async () => {
  const recipe = readRecipe('node-postgres');
  const pasted = [await describeNodeService('node-postgres', recipe), ...(await describeContainers())];
  const withoutListeners = await describeNodeService('without-listeners', recipe.replaceAll(/^pool\.on.*/gm, ''));
  const scenario = {
    name: 'recipes',
    stack: { settings: SETTINGS },
    load: { writesPerSecond: 10, readsPerSecond: 5 },
    clients: [...pasted, { ...withoutListeners, wait: '5s' }],
    steps: STEPS,
    expect: { leader: 'any', writeOutage: 'any' },
  };
  mkdirSync(DIRECTORY, { recursive: true });
  writeFileSync(join(DIRECTORY, 'recipes.yaml'), stringify(scenario));
  const options = ['--allow-commands', '--out', DIRECTORY];
  const { exitCode, stdout, stderr } = await startCli(['run', join(DIRECTORY, 'recipes.yaml'), ...options]);
  // The service without listeners fails the run.
  expect(exitCode, stdout + stderr).toBe(1);
  const { clients = [] } = JSON.parse(readFileSync(join(DIRECTORY, 'recipes/latest/run.json'), 'utf8')) as RunResult;
  const byName = new Map(clients.map((client) => [client.name, client]));
  expect(byName.get('without-listeners')?.state, stdout + stderr).toBe('broken');
  for (const { name } of pasted) {
    const client = byName.get(name);
    expect(client?.state, name).toBe('recovered');
    // A pool that hung until the cut was healed would be 25 s late.
    expect(client?.excessMs, name).toBeLessThan(20_000);
    expect(client?.longestHangMs, name).toBeLessThan(10_000);
  }
});
