import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { composeDirectory, packageRoot } from '../../../core/paths.js';
import { queryOnce } from '../../../core/postgres.js';
import { connectEngine } from '../../../docker/engine.js';
import { ensureImages } from '../../../images/images.js';
import { changePatroniConfig, isLeader, patroniStatus, restOf } from '../../../components/patroni/client.js';
import { findProject, startTimeoutMs } from '../../../user-compose/project.js';
import { readComposeFile } from '../../../user-compose/compose-file.js';
import { endpointOf, patroniNodes } from '../../../components/cluster.js';
import { fingerprint } from './fingerprint.js';

/**
 * Runs scenarios on a compose project that stays up, kills some runs with SIGKILL, and says what of the project is not
 * as before. Usage: `npx tsx src/dev/bench/project/main.ts` for 20 runs and 5 kills; names of scenarios for others.
 */
const FILE = join(composeDirectory(), 'examples', 'patroni', 'docker-compose.yml');
const CLI = join(packageRoot(), 'dist', 'cli', 'main.js');
const RUNS = [
  ...['leader-kill', 'patroni-kill', 'leader-network-loss', 'replica-kill', 'etcd-leader-loss', 'patroni-freeze'],
  ...['one-way-partition', 'switchover', 'leader-pause', 'packet-loss', 'haproxy-kill', 'backend-kill'],
  ...['leader-etcd-cut', 'clients-terminated', 'replica-network-loss', 'leader-restart', 'postmaster-kill'],
  ...['cpu-starvation', 'rest-api-blocked', 'leader-stop'],
];
/** For the replicas to have it all. */
const SETTLED_MS = 5000;
/** One for each way to undo a fault. */
const KILLED = ['leader-network-loss', 'leader-pause', 'leader-kill', 'packet-loss', 'leader-etcd-cut'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { out: { type: 'string', default: join('reports', 'project') }, kills: { type: 'string', default: '5' } },
});
const engine = await connectEngine();
const images = await ensureImages(engine, { composeFiles: [FILE] });
const owner = { env: { ...engine.environment, PATRONI_CHAOS_TAG: images.tag } };
const say = (line: string) => void process.stdout.write(`${line}\n`);
const file = await readComposeFile(FILE, engine);
const compose = (...args: string[]) => execa('docker', ['compose', '--file', FILE, ...args], owner);
const look = () => fingerprint(engine.docker, file.project, images.names.tools);

await compose('up', '--detach');
try {
  await prepare();
  const before = await look();
  const options = ['--compose', FILE, '--allow-faults', '--out', values.out];
  const runs = positionals.length > 0 ? positionals : RUNS;
  await execa('node', [CLI, 'run', ...runs, ...options], { stdio: 'inherit', reject: false });
  report(`${runs.length} runs`, before, await look());
  const killed = KILLED.slice(0, Number(values.kills));
  let count = 0;
  for (const name of killed) if (await killRun(name, options)) count += 1;
  report(`${count} × kill -9`, before, await look());
} finally {
  await compose('down', '--volumes');
}

/** As its owner would have it: with data, and for this measurement with short timings. */
async function prepare(): Promise<void> {
  const options = { file, name: file.project, options: '', map: [] };
  const signal = new AbortController().signal;
  const found = await findProject(engine, options, { timeoutMs: startTimeoutMs(), signal });
  const members = patroniNodes(found);
  const asked = await Promise.all(members.map(async (node) => ({ node, status: await patroniStatus(node) })));
  const leader = asked.find(({ status }) => isLeader(status))?.node;
  if (!leader) throw new Error('a project without a leader');
  await changePatroniConfig(restOf(leader), { ttl: 20, loop_wait: 2, retry_timeout: 5 });
  const { user, database } = found.description;
  const login = { ...endpointOf(leader, 'postgres'), user, database, password: found.credentials.superuser };
  await queryOnce(login, 'CREATE TABLE owned AS SELECT n, md5(n::text) FROM generate_series(1, 10000) n');
  await sleep(SETTLED_MS);
}

/**
 * Kills the harness when its fault is in force, and lets the next command restore the project. Returns false if the run
 * ended before that: the project has not what its fault needs.
 */
async function killRun(name: string, options: readonly string[]): Promise<boolean> {
  const run = execa('node', [CLI, 'run', name, ...options], { reject: false });
  await new Promise<void>((resolve) => {
    run.stderr.on('data', (text: Buffer) => text.toString().includes('effective') && resolve());
    void run.then(() => resolve());
  });
  run.kill('SIGKILL');
  const { signal } = await run;
  const { stdout } = await execa('node', [CLI, 'heal'], { reject: false });
  say(`${name}: ${signal ?? 'ended before it was killed'}\n${stdout}`);
  return signal !== undefined;
}

function report(what: string, before: readonly string[], after: readonly string[]): void {
  const gone = before.filter((line) => !after.includes(line)).map((line) => `- ${line}`);
  const added = after.filter((line) => !before.includes(line)).map((line) => `+ ${line}`);
  say(`after ${what}: ${gone.length + added.length} of ${before.length} facts differ`);
  for (const line of [...gone, ...added].slice(0, 50)) say(`  ${line}`);
}
