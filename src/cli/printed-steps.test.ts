import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { summarizeSetup } from '../commands/campaign/setup.js';
import { resolveChoices } from '../commands/request/choices.js';
import { topologyOf } from '../cluster/topology/topology.js';
import { UsageError } from '../core/errors.js';
import { isAnswerable } from '../deployment/input/answers.js';
import { writeTree } from '../deployment/sources/testing/write-tree.js';
import { findScenario } from '../scenario/file/find.js';
import { loadToRun } from '../scenario/file/to-run.js';
import { judgeNamed as judge } from '../verdict/judge/testing/judge-named.js';
import { leaderKill } from '../verdict/judge/testing/cases.js';
import { describeFate } from '../verdict/report/changes.js';
import { renderMarkdown } from '../verdict/report/run-document.js';
import { auditFolder } from './audit/testing/follow-steps.js';
import { program } from './program.js';
import { validateCommand } from './scenarios/validate.js';

// The command loads this when it is called, which would count against the first test.
await import('./audit/audit.js');

const OPTIONS = new Map(
  program(() => undefined).commands.map((one) => [
    one.name(),
    ['--help', ...[one, ...one.commands].flatMap(({ options }) => options).map(({ long }) => long)],
  ]),
);
const COMMAND = new RegExp(`(?:patroni-chaos |\`)(${[...OPTIONS.keys()].join('|')}) [^\`\\n;,'()]*`, 'g');
const listFlags = (text: string): string[] => text.match(/(?<![\w-])--[a-z][a-z-]*[a-z]/g) ?? [];

/** The options of the commands that a text spells out, as far as those commands lack them. */
function listWrongInCommands(text: string): string[] {
  return [...text.matchAll(COMMAND)].flatMap(([line, name = '']) =>
    listFlags(line).flatMap((flag) => (OPTIONS.get(name)?.includes(flag) ? [] : `${name} ${flag}`)),
  );
}

/** Any other option is one of the command that has printed it, unless the text gives it as a line of the answers. */
function listWrong(command: string, text: string): string[] {
  const isAnswer = (flag: string): boolean => isAnswerable(flag) && new RegExp(`${flag}( \\w+)?: `).test(text);
  const loose = listFlags(text.replaceAll(COMMAND, ''));
  return [
    ...listWrongInCommands(text),
    ...loose.filter((one) => !OPTIONS.get(command)?.includes(one) && !isAnswer(one)),
  ];
}

const PATRONI = `scope: shop
restapi: { listen: '0.0.0.0:8008' }
etcd3: { hosts: 'dcs:2379' }
bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    postgresql: { use_pg_rewind: true }
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /srv/pg/data
`;
const HAPROXY = `listen postgres
  bind *:5000
  mode tcp
  option httpchk GET /primary
  server db1 db1:5432 check port 8008
  server db2 db2:5432 check port 8008
`;
const writeNode = (name: string, more = ''): string =>
  `name: ${name}\n${PATRONI.replace('use_pg_rewind: true', `use_pg_rewind: true${more}`)}`;
const writeCompose = (node: string, address = 'dcs'): string =>
  `services:
  dcs:
    image: coreos/etcd:v3.5.16
    command: etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${address}:2379
${['db1', 'db2', 'db3'].map((name) => `  ${name}: { ${node}, environment: { PATRONI_NAME: ${name}, PATRONI_RESTAPI_CONNECT_ADDRESS: '${name}:8008', PATRONI_POSTGRESQL_CONNECT_ADDRESS: '${name}:5432' } }\n`).join('')}`;
const EVENTS = leaderKill().events();
const BY_HAND = writeCompose('image: example/patroni:1');
const MOUNTED = 'image: example/patroni:1, command: patroni /p.yml, volumes: ["./patroni.yml:/p.yml"]';

const FOLDERS: Record<string, Record<string, string>> = {
  'a patroni.yml': { 'patroni.yml': PATRONI },
  'a proxy': { 'patroni.yml': PATRONI, 'haproxy.cfg': HAPROXY },
  'a placeholder': { 'patroni.yml': PATRONI.replace('30', '${TTL}') },
  'no file': { 'README.md': 'Patroni' },
  'two clusters': { 'a.yml': writeNode('a'), 'b.yml': writeNode('b').replace('shop', 'other') },
  'two files of one node': { 'now.yml': writeNode('db1'), 'new.yml': writeNode('db1') },
  'an image that is built by hand': { 'compose.yaml': BY_HAND, 'patroni.yml': PATRONI },
  'a script that writes the file': {
    'compose.yaml': BY_HAND,
    'image/Dockerfile': 'FROM postgres:17\nCOPY entrypoint.sh /\nENTRYPOINT ["/entrypoint.sh"]\n',
    'image/entrypoint.sh': `#!/bin/sh\ncat > /tmp/patroni.yml <<EOF\n${PATRONI}EOF\nexec patroni /tmp/patroni.yml\n`,
  },
  'one image with a supervisor': {
    'compose.yaml': writeCompose('build: ., volumes: ["./patroni.yml:/etc/patroni.yml"]'),
    Dockerfile: 'FROM debian\nRUN apt-get install patroni\nCMD ["supervisord", "-n"]\n',
    'patroni.yml': PATRONI,
  },
  "Swarm's slot": { 'compose.yaml': writeCompose(MOUNTED, 'dcs{{.Task.Slot}}'), 'patroni.yml': PATRONI },
};
const write = (name: string): string => writeTree(FOLDERS[name] ?? {});

async function load(config: string[]) {
  return loadToRun(await findScenario('leader-kill'), await resolveChoices({ config, rtoMs: 45_000 }));
}

function printRefusal(error: unknown): string {
  if (error instanceof UsageError) return `${error.message}\n${error.hint}`;
  throw error;
}

const listQuestions = async (root: string) =>
  (await load([root])).filesSay?.doubts.flatMap(({ questions }) => questions) ?? [];

it('spells out no command with an option that it lacks, anywhere in the source', () => {
  const source = join(import.meta.dirname, '..');
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /(?<!\.test)\.ts$/.test(path),
  );
  const wrong = files.flatMap((path) => {
    const text = readFileSync(join(source, path), 'utf8').replaceAll(/^\s*(\/?\*|\/\/).*/gm, '');
    const asked = /^deployment/.test(path) ? [...text.matchAll(/option: '(--[\w-]+)/g)] : [];
    const ofImport = asked.map(([, option]) => `\n${describeFate({ why: '', option })}`);
    return listWrongInCommands(text.replaceAll('\\n', '\n') + ofImport.join('')).map((one) => `${path}: ${one}`);
  });
  expect(wrong).toEqual([]);
});

it.each(Object.keys(FOLDERS))('prints only options that the command has, for %s', async (name) => {
  const root = write(name);
  const printed = await load([root]).then(
    async (scenario) => ({
      run: renderMarkdown(judge(scenario, EVENTS), EVENTS),
      campaign: JSON.stringify(summarizeSetup({ scenario, topology: await topologyOf(scenario.stack) }), null, 1),
    }),
    (error: unknown) => ({ run: printRefusal(error), campaign: printRefusal(error) }),
  );
  const audit = await auditFolder([root, '--verbose']).then(
    ({ stdout }) => stdout.replaceAll(/\n +/g, ' '),
    printRefusal,
  );
  const wrong = Object.entries({ ...printed, audit }).flatMap(([command, text]) =>
    listWrong(command, text).map((one) => `${command}: ${one}`),
  );
  expect(wrong).toEqual([]);
});

describe('a user who follows the steps', () => {
  it('is offered the patroni.yml in the folder', async () => {
    const root = write('an image that is built by hand');
    const file = join(root, 'patroni.yml');
    expect(await load([root]).catch(printRefusal)).toContain(`  --config ${root} --config ${file}\n`);
    expect(await auditFolder([root]).catch(printRefusal)).toContain(`  ${root} ${file}\n`);
    expect((await load([root, file])).stack.nodes).toBe(3);
  });

  it('is told which script writes it, and how to have that read', async () => {
    const root = write('a script that writes the file');
    expect(await load([root]).catch(printRefusal)).toMatch(/entrypoint.sh:2 writes .*`build: image`/);
    writeFileSync(join(root, 'compose.yaml'), BY_HAND.replaceAll('image: example', 'build: image, $&'));
    expect((await load([root])).stack.nodes).toBe(3);
  });

  it('answers once for one image', async () => {
    const root = write('one image with a supervisor');
    const [question, second] = await listQuestions(root);
    expect([question?.text, second]).toEqual([expect.stringContaining('the image of db1, db2 and db3'), undefined]);
    appendFileSync(join(root, 'audit-answers.yaml'), `${question?.ifNot?.line}\nimage-db2: as before\n`);
    expect(await listQuestions(root)).toEqual([]);
  });

  it('learns how to choose between two files of one node', async () => {
    const text = await load([write('two files of one node')]).catch(printRefusal);
    expect(text).toMatch(/now.yml:1:1: [^]*new.yml:1 has that name too[^]*only the one to test/);
  });

  it.each([
    ['host all all all md5, local all all peer', 0],
    ['host all all all trust, local all all peer', 1],
  ])('is asked about a pg_hba of [%s] only if it admits others', async (list, count) => {
    const root = writeTree({
      'db1.yml': writeNode('db1', ', pg_hba: [local all all peer, host all all all md5]'),
      'db2.yml': writeNode('db2', `, pg_hba: [${list}]`),
    });
    const { changes = [] } = (await load([root])).stack;
    expect(changes.filter(({ name }) => name === 'bootstrap.dcs')).toHaveLength(count);
  });

  it('is told which timers Patroni replaces', async () => {
    const root = writeTree({ 'patroni.yml': PATRONI.replace('retry_timeout: 10', 'retry_timeout: 30') });
    const { stdout } = await validateCommand({ files: [], config: [root] });
    expect(stdout).toMatch(/Patroni runs loop_wait: 10 .* as 1 s\n.*Patroni runs retry_timeout: 30 .* as 14 s/);
  });

  it.each([
    ['patroni.yml', PATRONI.replace('use_pg_rewind: true', 'use_pg_rewind: false'), 'bootstrap.dcs.postgresql'],
    ['stack.yaml', 'topology: haproxy\npatroni:\n  postgresql:\n    use_pg_rewind: false\n', 'patroni.postgresql'],
  ])('can type a fix into a %s as it reads', async (name, text, parents) => {
    const { filesSay } = await load([join(writeTree({ [name]: text }), name)]);
    const changes = filesSay?.warnings.find(({ rule }) => rule === 'no-rewind')?.fix?.changes;
    expect(changes?.[0]).toContain(`\`use_pg_rewind: true\` under ${parents} `);
  });
});
