import type { Dcs } from '../dcs.js';
import {
  allEtcdKeys,
  etcdClusterId,
  etcdVersion,
  isEtcdLeader,
  keyPrefix,
  moveEtcdLeader,
  readEtcd,
  writeEtcd,
} from './client.js';
import { etcdModel } from './model.js';
import { observeEtcd } from './observer.js';

export const etcd: Dcs = {
  model: etcdModel,
  observe: observeEtcd,
  read: async (node, cluster, timeoutMs) => (await readEtcd(node, keyPrefix(cluster), timeoutMs)).keys,
  write: (node, cluster, key, value) => writeEtcd(node, keyPrefix(cluster) + key, value),
  allKeys: allEtcdKeys,
  clusterId: etcdClusterId,
  leads: isEtcdLeader,
  moveLeader: moveEtcdLeader,
  version: etcdVersion,
};
