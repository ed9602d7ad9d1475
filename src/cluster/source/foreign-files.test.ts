import { expect, it } from 'vitest';
import { importTexts } from '../../deployment/sources/testing/import-texts.js';

it.each([
  [
    'apiVersion: "acid.zalan.do/v1"\nkind: postgresql',
    'Zalando',
    'kubectl exec POD -c postgres -- patronictl show-config',
  ],
  ['kind: Secret\n---\napiVersion: postgres-operator.crunchydata.com/v1beta1', ':3:1: .*Crunchy', '-c database'],
  ['{\n  "apiVersion": "pgv2.percona.com/v2"\n}', 'Percona', '-c database'],
  ['apiVersion: stackgres.io/v1', 'StackGres', '-c patroni'],
  ['kind: Service\n---\nkind: StatefulSet', 'kind StatefulSet', 'kubectl exec'],
  ['kind: ConfigMap\ndata:\n  patroni.yml: |\n    scope: a', 'kind ConfigMap', 'kubectl exec'],
  ['replicaCount: 3\npostgresql:\n  a: b', 'Helm', 'kubectl exec'],
  ['[master]\r\n192.0.2.11\r\n', 'Ansible inventory', '--inventory'],
  ['db1 ansible_host=192.0.2.11', 'Ansible inventory', '--inventory'],
  ['databases:\n  hosts:\n    db1:\n', 'Ansible inventory', '--inventory'],
  ['patroni_ttl: 30', 'variables of Ansible', '--inventory'],
  ['---\n- name: Deploy\n  hosts: all', 'playbook', '--inventory'],
  ['scope: a\n{% if a %}', 'template', '--inventory'],
  ['bootstrap:\n  dcs:\n    ttl: {{ ttl | d(30) }}', 'placeholder', '--inventory'],
])('recognises %j, and says how to get the real file', async (text, kind, command) => {
  await expect(importTexts({ file: text })).rejects.toMatchObject({
    code: 'IMPORT_PATRONI',
    message: expect.stringMatching(kind) as string,
    hint: expect.stringContaining(command) as string,
  });
});

it('reads a patroni.yml with a key that a chart has too', async () => {
  expect((await importTexts({ file: 'image: a\nbootstrap: { dcs: { ttl: 40 } }' })).stack.patroni).toMatchObject({
    ttl: 40,
  });
});
