import { assert, expect, it } from 'vitest';
import { withSources } from '../../deployment/sources/testing/import-texts.js';
import { threeNodes, type Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { readInput } from '../../deployment/input/input.js';
import { describeCluster, formatCluster, type ClusterPicture } from './describe.js';
import { drawCluster } from './draw.js';

async function pictureOf(...replacements: Replacement[]): Promise<ClusterPicture> {
  const input = await withSources(threeNodes(...replacements), ({ patroni = [], haproxy }) =>
    readInput({ patroni: [patroni].flat(), haproxy }),
  );
  const picture = describeCluster(input);
  assert(picture);
  return picture;
}

it('shows shared hosts, a wrong announcement and a server that is no node', async () => {
  const picture = await pictureOf(
    ['db', /2\.2([12])/g, '2.1$1'],
    ['db2', '192.0.2.12:8008', 'localhost:8008'],
    ['h', '.13', '.31'],
  );
  expect(formatCluster(picture)).toEqual([
    'db1 + etcd member 1 on 192.0.2.11',
    'db2 (REST API announces the loopback) + etcd member 2 on 192.0.2.12',
    'db3 on 192.0.2.13',
    'etcd member 3 on 192.0.2.23',
    'HAProxy :5000, writes: checks GET /primary → db1, db2, 192.0.2.31 (no node)',
    'The connection path for writes: HAProxy (single point of failure) → PostgreSQL (of the leader)',
  ]);
  expect(picture.assumptions).toContainEqual(expect.stringMatching(/^watchdog device: none/));
  expect(drawCluster(picture).text.match(/<rect|stroke-dasharray/g)).toHaveLength(8 + 1);
});

it('marks nothing in a sound cluster, and draws names as text', async () => {
  const { text } = drawCluster(await pictureOf(['db1', 'db1', 'a</svg>']));
  expect(text).toContain('a&lt;/svg&gt;');
  expect(text).not.toMatch(/--bad|a<\/svg>|CANARY/);
});
