import { expect, it } from 'vitest';
import { importWithDefaults } from '../../sources/import-stack.js';
import { withSources } from '../../sources/testing/import-texts.js';
import { threeNodes } from '../../sources/testing/three-nodes.js';
import { keysOf } from '../../file-forms.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import type { Launch } from '../../../cluster/source/source.js';
import { isEtcdFile } from './kind.js';

const LIST = [1, 2, 3].map((n) => `e${n}=http://192.0.2.2${n}:2380`).join();

it.each([
  ['app.yml', 'name: chat\nheartbeat-interval: 5s', false],
  ['raft.yml', 'heartbeat-interval: 50\nelection-timeout: 500\nshards: 3', false],
  ['etcd.yml', 'election-timeout: 5000', true],
  ['.env', 'DEBUG=1\nETCD_NAME=a\nETCD_ADVERTISE_CLIENT_URLS=http://etcd:2379', false],
  ['.env.local', 'ETCD_NAME=a\nETCD_ADVERTISE_CLIENT_URLS=http://localhost:2379', false],
  ['.env', `IP=1\nETCD_NAME=e1\nETCD_INITIAL_CLUSTER=${LIST}`, true],
  ['one.conf', '[Member]\nETCD_NAME = e1\n[Clustering]\n', true],
])('tells whether %s with %j is a file of etcd', (name, text, expected) => {
  expect(isEtcdFile({ name, text, keys: keysOf(text) })).toBe(expected);
});

const variables = (n: number): string => `ETCD_NAME=e${n}
ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://192.0.2.2${n}:2380
ETCD_INITIAL_CLUSTER=${LIST}
`;

async function deploy(...texts: string[]) {
  const launches = texts.map((text, index): Launch => ({
    program: 'etcd',
    host: { name: `host${index + 1}`, addresses: [`192.0.2.2${index + 1}`, '172.17.0.1'] },
    files: [{ path: 'etcd.j2', text, renderedBy: 'Ansible' }],
    env: [],
    fileSystem: openDeployedFiles([]),
  }));
  const deployed = { launches, isComplete: true, differences: [] };
  const { deployment, stack } = await withSources(threeNodes(), (sources) =>
    importWithDefaults({ ...sources, deployed }),
  );
  const refusing = deployment.etcd.instances.flatMap(({ config, launch }) => (config.refusal ? launch.host?.name : []));
  const open = new Set(stack.changes?.flatMap(({ affects, name }) => (affects === 'dcs' ? name : [])));
  return [stack.dcsNodes, refusing, [...open]];
}

it("blames the host that has another member's file", async () => {
  expect(await deploy(variables(2), variables(2), variables(3))).toEqual([3, ['host1'], []]);
});

it('assumes no member that a complete source lacks, and asks where its address leads', async () => {
  expect(await deploy(variables(1), variables(2))).toEqual([2, [], ['server-address']]);
});

it.each([
  ['ETCD_SNAPSHOT_COUNT={{ count }}', ['snapshot-count']],
  ['ETCD_LOG_LEVEL={{ level }}', []],
  ['ETCD_INITIAL_CLUSTER={{ peers }}', ['etcd-addresses']],
  ['{{ more }}', ['etcd-settings']],
])('refuses nothing for the unknown %s', async (line, open) => {
  expect(await deploy(...[1, 2, 3].map((n) => variables(n) + line))).toEqual([3, [], open]);
});
