import { describe, expect, it } from 'vitest';
import { resolveChoices } from '../../../commands/request/choices.js';
import { composeVersionOfCommand } from '../../../infra/setup/compose-plugin.js';
import { findScenario } from '../../../scenario/file/find.js';
import { loadToRun } from '../../../scenario/file/to-run.js';
import { readInput } from '../../input/input.js';
import { writeTree, type Tree } from '../testing/write-tree.js';

const NAMES = ['db1', 'db2', 'db3'];
const MOUNTED = 'image: own, command: patroni /p.yml, volumes: ["./node.yml:/p.yml"]';
const writeNodeFile = (dcs: string): string => `scope: shop
restapi: { listen: '0.0.0.0:8008' }
${dcs}
bootstrap: { dcs: { ttl: 30 } }
postgresql: { listen: '0.0.0.0:5432', data_dir: /data }
`;
const writeAddresses = (name: string): string =>
  `PATRONI_RESTAPI_CONNECT_ADDRESS: '${name}:8008', PATRONI_POSTGRESQL_CONNECT_ADDRESS: '${name}:5432'`;
const writeNode = (name: string, start: string, variables: string): string =>
  `  ${name}: { ${start}, environment: { PATRONI_NAME: ${name}, ${variables} } }\n`;

const hasCompose = (await composeVersionOfCommand()) !== null;

describe.skipIf(!hasCompose)('a PgBouncer in a Compose project', { timeout: 60_000 }, () => {
  it.each([
    ['image: postgres:17', 'reports', 0],
    ['image: postgres:17, command: postgres -c fsync=off', 'reports', 0],
    ['image: postgres:17', 'reports,db1', 1],
    ['image: postgres:17, command: socat TCP-LISTEN:5432 TCP:db1:5432', 'reports', 1],
    ['image: own/balancer', 'reports', 1],
  ])('counts unless it leads only to a PostgreSQL without Patroni: %s, host=%s', async (server, hosts, count) => {
    const root = writeTree({
      'node.yml': writeNodeFile('etcd3: { host: "dcs:2379" }'),
      'pool/pgbouncer.ini': `[databases]\nsales = host=${hosts}\n[pgbouncer]\nlisten_addr = *\n`,
      'compose.yaml': `services:
  reports: { ${server} }
  pool: { image: edoburu/pgbouncer, volumes: ["./pool:/etc/pgbouncer"] }
${NAMES.map((name) => writeNode(name, MOUNTED, writeAddresses(name))).join('')}`,
    });
    const { imported } = await readInput({ paths: [root] });
    expect(imported?.source.launches.filter(({ program }) => program === 'pgbouncer')).toHaveLength(count);
    const left = imported?.stack.changes?.filter(({ was, kind }) => was === 'pool' && kind === 'unused');
    expect(left).toHaveLength(1 - count);
  });
});

describe.skipIf(!hasCompose)('a node whose Raft has no partners', { timeout: 60_000 }, () => {
  it.each([
    ['is a cluster of its own, if its owner says so', NAMES, 3, ['demo']],
    ['stays a member if the others list it', [...NAMES, 'demo'], 4, []],
  ])('%s', async (_title, members, count, assumed) => {
    const writeRaft = (name: string): string => `${writeAddresses(name)}, PATRONI_RAFT_SELF_ADDR: '${name}:2222'`;
    const writePartners = (name: string): string =>
      `PATRONI_RAFT_PARTNER_ADDRS: '${members.flatMap((one) => (one === name ? [] : `${one}:2222`)).join()}'`;
    const nodes = NAMES.map((name) => writeNode(name, MOUNTED, `${writeRaft(name)}, ${writePartners(name)}`));
    const root = writeTree({
      'node.yml': writeNodeFile('raft: { data_dir: /raft }'),
      'compose.yaml': `services:\n${nodes.join('')}${writeNode('demo', MOUNTED, writeRaft('demo'))}`,
    });
    const { imported } = await readInput({ paths: [root] });
    expect(imported?.source.launches).toHaveLength(count);
    const asked = imported?.stack.changes?.filter(({ kind, was }) => kind === 'assumed' && was === 'demo');
    expect(asked?.map(({ name }) => name)).toEqual(assumed);
  });
});

describe.skipIf(!hasCompose)('one image for etcd and Patroni', { timeout: 60_000 }, () => {
  const writeProject = (variables: (name: string) => string = () => 'A: b'): Tree => ({
    'compose.yaml': `services:
  dcs: { image: own/patroni, command: etcd --name dcs }
${NAMES.map((name) => writeNode(name, 'image: own/patroni', `PATRONI_SCOPE: shop, PATRONI_ETCD3_HOSTS: 'dcs:2379', ${variables(name)}`)).join('')}`,
  });
  async function listQuestions(tree: Tree) {
    const choices = await resolveChoices({ config: [writeTree(tree)], rtoMs: 45_000 });
    const { filesSay } = await loadToRun(await findScenario('leader-kill'), choices);
    return filesSay?.doubts.flatMap(({ questions }) => questions) ?? [];
  }
  const answerAboutEtcd = async (): Promise<string> =>
    (await listQuestions(writeProject())).find(({ ifSo }) => ifSo?.line === '--etcd: FILE')?.ifNot?.line ?? '';

  it("still asks for Patroni's settings after the answer about etcd", async () => {
    const left = await listQuestions({ ...writeProject(), 'audit-answers.yaml': await answerAboutEtcd() });
    expect(left.map(({ ifSo }) => ifSo?.line)).toEqual(['--patroni: FILE']);
  });

  it('names the variables that settle an address which the copied file lacks', async () => {
    const answers = `${await answerAboutEtcd()}\n--patroni: node.yml\n`;
    const files = { 'node.yml': writeNodeFile(''), 'audit-answers.yaml': answers };
    const [first] = await listQuestions({ ...writeProject(), ...files });
    const variables = first?.ifNot?.text.match(/PATRONI_[A-Z_]+/g);
    expect(variables).toEqual(
      writeAddresses('db1')
        .match(/PATRONI_[A-Z_]+/g)
        ?.toReversed(),
    );
    const assignments = first?.fix?.changes.join().match(/PATRONI_\w+: [\w:]+/g);
    expect(assignments).toEqual(NAMES.map((name) => `PATRONI_POSTGRESQL_CONNECT_ADDRESS: ${name}:5432`));
    expect(await listQuestions({ ...writeProject(writeAddresses), ...files })).toEqual([]);
  });
});
