import { UNIT, VARIABLES, YAML, hasForm, withoutComments } from '../../../deployment/file-forms.js';
import type { Sample } from '../../../deployment/program-kind.js';

const ETCD_KEY =
  /^(initial-cluster|(listen|advertise)-client-urls|listen-peer-urls|heartbeat-interval|election-timeout)$/;
const ETCD_MEMBER = /^\s*(export\s+)?ETCD_((LISTEN|ADVERTISE)_CLIENT_URLS|LISTEN_PEER_URLS|NAME)=/m;
const ETCD_IN_UNIT = /(initial.cluster|(listen|advertise).client.urls)[= ]/i;

export function isEtcdFile({ name, text, keys }: Sample): boolean {
  if (keys.some((key) => ETCD_KEY.test(key)) && hasForm(YAML, name, text)) return true;
  if (/^\[Service\]/m.test(text) && ETCD_IN_UNIT.test(withoutComments(text)) && hasForm(UNIT, name, text)) return true;
  return (
    ETCD_MEMBER.test(text) && !/^\s*(export\s+)?(PATRONI|PG|POSTGRES)/m.test(text) && hasForm(VARIABLES, name, text)
  );
}
