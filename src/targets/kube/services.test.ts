import { expect, it } from 'vitest';
import type { Pod } from '../../infra/remote/kube/pod.js';
import { parseMap } from '../shared/map-option.js';
import { chooseServices, poolerBehind, type Service } from './services.js';

const pod = (name: string, role: string) =>
  ({
    metadata: { name, labels: { cluster: 'c', role, pod: name } },
    spec: { containers: [{ ports: [{ name: 'postgres', containerPort: 5432 }] }] },
  }) as unknown as Pod;
const service = (name: string, spec: Service['spec'] = {}): Service => ({
  metadata: { name },
  spec: { clusterIP: `ip of ${name}`, ports: [{ port: 5432, targetPort: 'postgres' }], ...spec },
});
const routing = {
  leader: pod('c-0', 'master'),
  replicas: [pod('c-1', 'replica')],
  strangers: [{ metadata: { labels: { cluster: 'd', role: 'replica' } } } as unknown as Pod],
  roleLabels: ['role', ''],
  postgresPort: 5432,
  restPort: 8008,
  namespace: 'n',
  names: ['c'],
};

function chosen(services: Service[], leaderEndpoints?: string, ...map: string[]) {
  const { write, read } = chooseServices(services, { ...routing, leaderEndpoints }, parseMap(map));
  return [write, read].map(({ address, port }) => `${address}:${port}`);
}

const DECOYS = [
  service('all', { selector: { cluster: 'c' } }),
  service('c-0', { selector: { pod: 'c-0' } }),
  service('other', { selector: { cluster: 'd', role: 'master' } }),
  service('rest', { selector: { cluster: 'c', role: 'master' }, ports: [{ port: 8008 }] }),
  service('c-config', { clusterIP: 'None', ports: [] }),
  service('c-primary', { clusterIP: 'None' }),
];
const REPLICAS = service('c-repl', { selector: { cluster: 'c', role: 'replica' } });

it('takes the Services that go by the role, and none that only happens to lead to the leader', () => {
  const byLabel = service('c', {
    selector: { cluster: 'c', role: 'master' },
    ports: [{ port: 15_432, targetPort: 5432 }],
  });
  expect(chosen([...DECOYS, REPLICAS, byLabel])).toEqual(['ip of c:15432', 'ip of c-repl:5432']);
  expect(() => chosen([...DECOYS, REPLICAS])).toThrow('expected a Service that follows the leader');
});

it("takes the Service of Patroni's Endpoints, also for reads if the replicas have none", () => {
  expect(chosen([...DECOYS, service('c-ha')], 'c-ha')).toEqual(['ip of c-ha:5432', 'ip of c-ha:5432']);
});

it('prefers the usual port to one that goes past a proxy in the pod', () => {
  const ports = [
    { port: 5433, targetPort: 5432 },
    { port: 5432, targetPort: 7432 },
  ];
  const { write } = chooseServices([service('c', { ports })], { ...routing, leaderEndpoints: 'c' }, []);
  expect(write.port).toBe(5432);
});

it('takes no Service that was exposed from one pod, with all its labels', () => {
  const labels = { cluster: 'c', role: 'replica', 'statefulset.kubernetes.io/pod-name': 'c-1' };
  const replicas = [{ ...pod('c-1', 'replica'), metadata: { labels } } as unknown as Pod];
  const services = [service('c-ha'), service('debug', { selector: labels }), REPLICAS];
  expect(chooseServices(services, { ...routing, replicas, leaderEndpoints: 'c-ha' }, []).read.name).toBe('c-repl');
});

it('goes by --map, and reaches a headless Service by its name', () => {
  expect(chosen(DECOYS, undefined, 'write=c-primary', 'read=all:6432')).toEqual(['c-primary:5432', 'ip of all:6432']);
  expect(() => chosen(DECOYS, undefined, 'write=none')).toThrow('expected a Service in --map write=');
});

it('takes no Service that also selects the members of another cluster, in whatever role they are now', () => {
  const shared = service('any-primary', { selector: { role: 'master' } });
  expect(chosen([shared, service('c-ha')], 'c-ha')).toEqual(['ip of c-ha:5432', 'ip of c-ha:5432']);
  expect(() => chosen([shared], undefined, 'write=any-primary')).toThrow('selects the members of another cluster');
  const pooler = service('pooler', { selector: { application: 'pooler' } });
  expect(chosen([pooler], undefined, 'write=pooler')[0]).toBe('ip of pooler:5432');
});

it.each<[Service['spec'], object | undefined]>([
  [{ selector: { cluster: 'c', role: 'master' } }, undefined],
  [{ clusterIP: 'None', ports: [] }, undefined],
  [{ ports: [{ port: 5432, targetPort: 6432 }] }, { isCentral: false }],
  [{ selector: { cluster: 'c', role: 'pgbouncer' } }, { isCentral: true }],
])('behind the Service %j is the pooler %j', (spec, pooler) => {
  const seen = { ...routing, leaderEndpoints: undefined };
  expect(poolerBehind({ name: 'c', port: 5432 }, [service('c', spec)], seen)).toEqual(pooler);
});
