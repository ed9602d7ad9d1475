import { waitFor, type Seen } from '../../../src/core/wait.js';
import type { Placement } from '../../../src/history/placement.js';
import type { Lab } from '../../../src/targets/lab/lab.js';
import { leaderOf, onHost } from './lab.js';

const TLS = '/etc/etcd/tls';
const ETCDCTL = `sudo -n etcdctl --cacert ${TLS}/ca.crt --cert ${TLS}/host.crt --key ${TLS}/host.key`;

/** Gives a healthy lab of the shape `production` a placement, with an administrator's commands. */
export async function arrangeLab(lab: Lab, { target, roles }: Placement): Promise<void> {
  const names = lab.hosts.map(({ name }) => name);
  const leader = (await leaderOf(lab)) ?? '';
  const standby = names.find((name) => name !== leader) ?? '';
  const [same, other] = target === 'leader' ? [leader, standby] : [standby, leader];
  for (const { role, wanted } of roles.filter((one) => one.wanted !== undefined))
    await (role === 'dcsLeader' ? moveEtcdLeader : moveVirtualIp)(lab, wanted === 'same-host' ? same : other);
}

async function moveEtcdLeader(lab: Lab, host: string): Promise<void> {
  const list = await onHost(lab, host, `${ETCDCTL} --endpoints https://127.0.0.1:2379 member list`);
  const members = list.split('\n').map((line) => line.split(', '));
  const [id] = members.find(([, , name]) => name === host) ?? [];
  await onHost(lab, host, `${ETCDCTL} --endpoints ${members.map((fields) => fields[4]).join(',')} move-leader ${id}`);
}

/** All hosts have the same priority, so the address stays where it is put. */
async function moveVirtualIp(lab: Lab, host: string): Promise<void> {
  const others = lab.hosts.filter(({ name }) => name !== host);
  const control = (verb: string): Promise<unknown> =>
    Promise.all(others.map(({ name }) => onHost(lab, name, `sudo -n systemctl ${verb} keepalived`)));
  const holds = async (): Promise<Seen<null>> =>
    (await onHost(lab, host, `ip -o address show to ${new URL(lab.via ?? '').hostname}`)) === ''
      ? { done: false, saw: 'no address' }
      : { done: true, value: null };
  await control('stop');
  await waitFor(holds, { what: `the virtual IP on ${host}`, timeoutMs: 30_000, intervalMs: 500 });
  await control('start');
}
