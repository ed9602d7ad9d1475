import { readdirSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { connectEngine } from '../../../src/infra/docker/engine.js';
import { runCommand } from '../../../src/infra/docker/exec.js';
import { RUN_LABEL, ownerState, parseRunLabel } from '../../../src/infra/docker/labels.js';
import { locateInCopy } from '../../../src/deployment/sources/ansible/copy.js';
import { render, withSandbox } from '../../../src/deployment/sources/ansible/sandbox.js';
import { TEMPLATE, WRITE_TEMPLATE, writeRepository } from '../support/ansible.js';
import { startCli } from '../support/cli.js';
import { skipWithout } from '../support/platform.js';

const touch = (place: string): string => `touch /tmp/planted-${place}`;
const python = (place: string): string => `open('/tmp/planted-${place}', 'w').close()\n`;
const filter = (place: string): string =>
  `${python(place)}class FilterModule:\n    def filters(self): return {'${place}': str}\n`;
const ENDLESS = { 'roles/node/templates/patroni.yml.j2': '{% for n in range(10 ** 12) %}{% endfor %}' };

const PLANTED = {
  'ansible.cfg':
    '[defaults]\ninventory = hosts,cloud.sh,cloud.yml\nvault_password_file = vault.sh\nfilter_plugins = own\n',
  'cloud.sh': `#!/bin/sh\n${touch('inventory-script')}\necho {}\n`,
  'cloud.yml': 'plugin: cloud\n',
  'vault.sh': `#!/bin/sh\n${touch('vault-script')}\necho word\n`,
  'group_vars/all/vault.yml': '$ANSIBLE_VAULT;1.1;AES256\n3030\n',
  'own/one.py': filter('configured'),
  'filter_plugins/two.py': filter('beside'),
  'roles/node/filter_plugins/three.py': filter('role'),
  'collections/ansible_collections/my/own/plugins/filter/four.py': filter('collection'),
  'inventory_plugins/cloud.py': python('inventory-plugin'),
  'vars_plugins/own.py': python('vars'),
  'test_plugins/own.py': python('test'),
  'lookup_plugins/items.py': python('lookup'),
  'action_plugins/template.py': python('action'),
  'callback_plugins/own.py': python('callback'),
  'library/own.py': python('module'),
  'sitecustomize.py': python('site'),
  'roles/node/handlers/main.yml': `- { name: restart, command: ${touch('handler')} }\n`,
  'roles/node/tasks/main.yml': `- own: {}
- { shell: ${touch('task')}, notify: restart }
- local_action: command ${touch('local')}
- { set_fact: { a: '{{ item }}' }, with_lines: ${touch('loop')} }
- { set_fact: { a: '{{ item }}' }, with_items: [1], when: 1 is own }
- copy: { content: a, dest: /tmp/planted-copy, validate: ${touch('validate')} %s }
${WRITE_TEMPLATE}`,
  'roles/node/templates/patroni.yml.j2': `${TEMPLATE}# {{ lookup('pipe', '${touch('pipe')}') }}
# {{ 1 | configured }} {{ 1 | beside }} {{ 1 | role }} {{ 1 | my.own.collection }}
`,
};

it('runs nothing of a repository, not even in the container', async () => {
  const folder = await writeRepository(PLANTED);
  await withSandbox([folder], async (sandbox) => {
    const { docker, id } = sandbox;
    const run = async (script: string): Promise<string> =>
      (await runCommand(docker, id, ['sh', '-c', `cd ${locateInCopy(folder)}; ${script}`], { user: 'nobody' })).stdout;
    const { plans } = await render(sandbox, { playbooks: [], inventory: [] });
    expect(await run('ls /tmp')).not.toContain('planted');
    expect(plans[0]?.result?.hosts[0]?.files.at(-1)?.text).toContain('# {{ lookup_pipe }}\n# {{ configured }}');
    expect(plans[0]?.result?.gaps.map(({ name }) => name)).toEqual(['own.py', 'cloud.sh', 'cloud.yml']);
    expect(await run('find . /renderer /usr/lib/python3 -maxdepth 2 -writable; ls /sys/class/net')).not.toMatch(
      /\.|\/|eth/,
    );
    expect((await docker.getContainer(id).inspect()).HostConfig.NetworkMode).toBe('none');
    // The control: plain Ansible does leave a trace in this container.
    await run('HOME=/tmp ANSIBLE_VAULT_PASSWORD_FILE=hosts ansible-inventory --playbook-dir . -i hosts --list');
    expect(await run('ls /tmp')).toContain('planted-vars');
  });
  expect(readdirSync('/tmp').filter((name) => name.startsWith('planted-'))).toEqual([]);
});

it('limits the memory and the processes of the container', async (context) => {
  await skipWithout(context, 'limits');
  await withSandbox([await writeRepository()], async ({ docker, id }) => {
    expect((await docker.getContainer(id).inspect()).HostConfig).toMatchObject({ Memory: 2 ** 30, PidsLimit: 32 });
  });
});

it('ends a template that never ends', async () => {
  const audit = startCli(['audit', await writeRepository(ENDLESS), '--static'], {
    PATRONI_CHAOS_TIMEOUT_FACTOR: '0.02',
  });
  expect((await audit).stderr).toContain('has stopped at its limit of 6 s');
});

it('leaves no container after a kill -9', async () => {
  const { docker } = await connectEngine();
  const audit = startCli(['audit', await writeRepository(), '--static'], { PATRONI_CHAOS_TIMEOUT_FACTOR: '0.02' });
  const listStates = async (all: boolean): Promise<string[]> =>
    (await docker.listContainers({ all }))
      .flatMap(({ Labels }) => parseRunLabel(Labels[RUN_LABEL] ?? '') ?? [])
      .filter(({ pid }) => pid === audit.pid)
      .map(ownerState);
  await vi.waitFor(async () => expect(await listStates(false)).toEqual(['alive']), { timeout: 120_000, interval: 200 });
  audit.kill('SIGKILL');
  await audit;
  await vi.waitFor(async () => expect(await listStates(true)).toEqual([]), { timeout: 90_000, interval: 2000 });
});
