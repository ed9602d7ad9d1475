import { expect, it } from 'vitest';
import { isSameRef, type NodeRef } from './remote.js';

const host = (config?: string): NodeRef => ({ via: 'ssh', id: 'db1', ...(config && { config }) });
const pod = (context?: string): NodeRef => ({
  via: 'kube',
  id: 'staging/orders-0',
  access: { namespace: 'staging', context, kubeconfig: '' },
});

it.each([
  [host('/a/ssh_config'), host('/b/ssh_config')],
  [host(), host('/a/ssh_config')],
  [pod('east'), pod('west')],
])('tells equal names apart by where they are defined', (one, other) => {
  expect(isSameRef(one, other)).toBe(false);
});

it.each([host(), host('/a/ssh_config'), pod(), pod('east')])('knows a node again in the journal', (ref) => {
  expect(isSameRef(ref, JSON.parse(JSON.stringify(ref)) as NodeRef)).toBe(true);
});
