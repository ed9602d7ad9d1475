import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { resolveChoices } from '../commands/request/choices.js';
import { readInput } from '../deployment/input/input.js';
import { writeTree, type Tree } from '../deployment/sources/testing/write-tree.js';
import { composeVersionOfCommand } from '../infra/setup/compose-plugin.js';
import type { OpenQuestion } from '../scenario/file/files-say.js';
import { findScenario } from '../scenario/file/find.js';
import { loadToRun } from '../scenario/file/to-run.js';

/** Projects whose images are built by hand, as for `docker stack deploy`, so that the user names the nodes' file. */

const hasCompose = (await composeVersionOfCommand()) !== null;

const LOGINS = `, PATRONI_REPLICATION_USERNAME: copier, PATRONI_REPLICATION_PASSWORD: one-secret,
      PATRONI_SUPERUSER_USERNAME: postgres, PATRONI_SUPERUSER_PASSWORD: another-secret`;
const NETWORK = 'networks:\n  patroni: { external: true }\n';

const writeNode = (name: string, logins: string): string => `  ${name}:
    image: patroni
    networks: [patroni]
    environment: { PATRONI_NAME: ${name}, PATRONI_RESTAPI_CONNECT_ADDRESS: '${name}:8008',
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: '${name}:5432'${logins} }
`;

const writeProject = (logins = LOGINS, hba = 'host all,replication all all md5'): Tree => ({
  'db/stack.yml': `${NETWORK}services:\n${['db1', 'db2', 'db3'].map((name) => writeNode(name, logins)).join('')}`,
  'db/node.yml': `scope: shop
restapi: { listen: '0.0.0.0:8008' }
etcd3: { hosts: 'dcs:2379' }
bootstrap:
  dcs: { ttl: 30 }
  pg_hba: ['${hba}']
postgresql: { listen: '0.0.0.0:5432', data_dir: /data }
`,
});

const listPaths = (root: string, more: readonly string[] = []): string[] => [root, join(root, 'db/node.yml'), ...more];

async function listQuestions(paths: string[]): Promise<OpenQuestion[]> {
  const choices = await resolveChoices({ config: paths, rtoMs: 45_000 });
  const { filesSay } = await loadToRun(await findScenario('leader-kill'), choices);
  return filesSay?.doubts.flatMap(({ questions }) => questions) ?? [];
}

describe.runIf(hasCompose)('a project whose image may set variables', { timeout: 60_000 }, () => {
  it('is asked for the variables of a password that its files lack, and those settle it', async () => {
    const [first] = await listQuestions(listPaths(writeTree(writeProject(''))));
    expect(first?.ifNot?.line).toBeUndefined();
    expect(first?.ifNot?.text.match(/PATRONI_[A-Z_]+/g)?.toSorted()).toEqual(LOGINS.match(/PATRONI_\w+/g)?.toSorted());
    expect(await listQuestions(listPaths(writeTree(writeProject())))).toEqual([]);
  });

  it('does not look for that password in an unread file of etcd', async () => {
    const tree = { ...writeProject(''), 'more/stack.yml': 'services:\n  dcs:\n    image: etcd\n' };
    const questions = await listQuestions(listPaths(writeTree(tree)));
    expect(questions.filter(({ fix }) => fix).map(({ ifNot }) => ifNot?.line)).toEqual([undefined]);
  });

  it("takes the answer with a node's pg_hba.conf beside the named patroni.yml", async () => {
    const project = writeProject(LOGINS, 'host all all all md5');
    const [first] = await listQuestions(listPaths(writeTree(project)));
    const answered = {
      ...project,
      'audit-answers.yaml': first?.ifNot?.line ?? '',
      'pg_hba.conf': 'local all all trust\nhost all,replication all all md5\n',
    };
    expect(first?.ifNot?.line).toBe('--patroni: pg_hba.conf');
    expect(await listQuestions(listPaths(writeTree(answered)))).toEqual([]);
  });
});

describe.runIf(hasCompose)(
  'a Compose file of its own, whose network is named after Patroni',
  { timeout: 60_000 },
  () => {
    const ETCD = `    image: coreos/etcd:v3.5.16
    command: etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://dcs:2379`;
    const HAPROXY = `    image: own/haproxy-patroni
    command: haproxy -f /haproxy.cfg
    configs: [{ source: proxy, target: /haproxy.cfg }]`;
    const CONFIG = `configs:
  proxy:
    content: |
      listen writes
        bind *:5000
        option httpchk GET /primary
${['db1', 'db2', 'db3'].map((name) => `        server ${name} ${name}:5432 check port 8008\n`).join('')}`;

    it.each([
      ['etcd', `  dcs:\n${ETCD}\n    networks:\n    - patroni\n`],
      ['haproxy', `  proxy:\n${HAPROXY}\n    networks: [patroni]\n${CONFIG}`],
    ])('is asked about, and the answer adds its %s', async (program, service) => {
      const root = writeTree({ ...writeProject(), 'more/stack.yml': `${NETWORK}services:\n${service}` });
      const file = join(root, 'more/stack.yml');
      expect((await listQuestions(listPaths(root))).map(({ ifSo }) => ifSo?.line)).toEqual([`--config ${file}`]);
      for (const named of [[file], [join(root, 'db/stack.yml'), file]]) {
        const { imported } = await readInput({ paths: listPaths(root, named) });
        const launches = imported?.source.launches.map((launch) => launch.program);
        expect(launches?.toSorted()).toEqual([program, 'patroni', 'patroni', 'patroni']);
      }
    });
  },
);
