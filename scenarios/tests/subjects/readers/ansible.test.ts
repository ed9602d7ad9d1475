import { readFileSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { splitLines } from '../../../../src/cluster/source/source.js';
import { folderUntilExit } from '../../../../src/core/temporary-folder.js';
import { render, withSandbox } from '../../../../src/deployment/sources/ansible/sandbox.js';
import { auditFolder, followSteps, type Truth } from '../../../../src/cli/audit/testing/follow-steps.js';
import { findSources } from '../../../../src/deployment/sources/folder/find-sources.js';
import { TEMPLATE, WRITE_TEMPLATE, writeRepository } from '../../support/ansible.js';
import { startCli } from '../../support/cli.js';

const [TASKS, NODE] = ['roles/node/tasks/main.yml', 'roles/node/templates/patroni.yml.j2'];

/** Returns the first node's lines with their origins, and what was not read. */
async function read(files: Record<string, string | null>, inventory?: string) {
  const folder = await writeRepository(files);
  const { sources } = await findSources({ paths: [folder], inventory: inventory && join(folder, inventory) });
  const { launches = [], differences = [], configCommands = [] } = sources.deployed ?? {};
  const names = differences.flatMap(({ kind, name }) => (kind === 'unread' ? `${name}` : []));
  const lines = launches[0]?.files.flatMap(splitLines) ?? [];
  return {
    launches: launches.map(({ program, host }) => `${program}@${host?.name}`),
    lines: lines.map(({ text, path, line }) => `${text.trim()} < ${relative(folder, path)}:${line}`),
    unread: [...new Set([...names, ...configCommands.map(() => 'edit-config')])].toSorted(),
  };
}

it('follows tasks, and leads each line to the one that a person edits', async () => {
  const { launches, lines, unread } = await read({
    'site.yml':
      '- hosts: db\n  sudo: yes\n  tasks:\n    - group_by: key=on_{{ ansible_system }}\n- include: nodes.yml\n',
    'nodes.yml': '- hosts: on_Linux\n  tasks:\n    - include_role: name=node\n',
    'remove.yml': '- hosts: db\n  tasks:\n    - shell: sed -i d /etc/patroni/patroni.yml\n',
    'group_vars/db.yml': `is_synchronous: false
admin_password: !vault |
  $ANSIBLE_VAULT;1.1;AES256
  3030
built: "[{% for n in [1, 2] %}'n{{ n }}',{% endfor %}]"
mixed: { known: 1, other: '{{ answer.stdout }}' }
`,
    'roles/node/vars/Debian.yml': '# A comment\nttl: 40\n',
    [TASKS]: `- include_vars: '{{ ansible_os_family }}.yml'
- { some.other.module: {}, register: answer }
- { set_fact: { sum: '{{ sum | default(0) + item }}' }, with_items: [1, 2] }
- { stat: path=/data, register: data }
- { include: '{{ item }}.yml', loop: [write], when: not data.stat.exists }
- { lineinfile: path=/etc/patroni/patroni.yml line=a, when: answer.rc == 0 and is_synchronous }
- shell: grep ttl /etc/patroni/patroni.yml > /tmp/out
`,
    'roles/node/tasks/write.yml': WRITE_TEMPLATE,
    [NODE]: `${TEMPLATE}{% if admin_password | length > 0 %}\n{% include 'tags.j2' %}\n{% endif %}\n`,
    'roles/node/templates/tags.j2': `tags:
  a: {{ sum }} {{ built | last }} {{ '10.1.0.1/24' | ipaddr('network') }} {{ [{'a': 5}] | json_query('[0].a') }}
  b: x {{ mixed | to_json }} {{ answer.stdout | int * 2 }} {{ answer.stdout | default('none') }}
`,
  });
  expect([launches, unread]).toEqual([['patroni@db1', 'patroni@db2', 'patroni@db3'], []]);
  for (const line of [
    'ttl: 40 < roles/node/vars/Debian.yml:2',
    'synchronous_mode: false < group_vars/db.yml:1',
    `hosts: 10.1.0.1:2379,10.1.0.2:2379,10.1.0.3:2379 < ${NODE}:7`,
    `superuser: { username: postgres, password: '{{ admin_password }}' } < ${NODE}:23`,
    'a: 3 n2 10.1.0.0 5 < roles/node/templates/tags.j2:2',
    'b: x {"known": 1, "other": "{{ other }}"} {{ answer }} {{ answer }} < roles/node/templates/tags.j2:3',
  ])
    expect(lines.join('\n')).toContain(line);
});

it('names all that may overrule the files', async () => {
  const { unread } = await read({
    'site.yml': '- hosts: db\n  vars_files: [local.yml]\n  roles: [node, somebody.haproxy]\n',
    'group_vars/all.yml': '$ANSIBLE_VAULT;1.1;AES256\n3030\n',
    'tune.yml': '- hosts: db\n  tasks:\n    - command: patronictl edit-config -s ttl=60\n',
    [TASKS]: `- { command: date, register: first }
- { command: date, register: second }
${WRITE_TEMPLATE}  when: first.rc == 0
- lineinfile: path=/etc/patroni/patroni.yml line={{ first.stdout }}
- shell: sed -i 's/a/b/' /etc/patroni/patroni.yml
- replace: path=/etc/pgbouncer/pgbouncer.ini regexp=a
- service: name=keepalived state=started
`,
    [NODE]: `${TEMPLATE}{% if second.stdout == 'a' %}\ntags: { nofailover: true }\n{% endif %}\n`,
  });
  expect(unread.join(' ')).toBe(
    'all.yml edit-config first keepalived lineinfile local.yml replace second shell somebody.haproxy',
  );
});

const TURN_OFF = "regexp: 'synchronous_mode: true', replace: 'synchronous_mode: false'";
const EDIT = `replace: { path: /etc/patroni/patroni.yml, ${TURN_OFF} }`;
const SYNCHRONOUS = { 'group_vars/db.yml': 'admin_password: CANARY\n' };
const OFF = 'is_synchronous: false\n';
const after = (tasks: string) => ({ [TASKS]: `${WRITE_TEMPLATE}${tasks}\n` });
const before = (tasks: string) => ({ [TASKS]: `${tasks}\n${WRITE_TEMPLATE}` });
const proxyOn = (system: string): string =>
  `{ copy: { content: "listen a\\n  bind :5000\\n  server a 10.1.0.1:5432", dest: /etc/haproxy/haproxy.cfg }, when: ansible_distribution == '${system}' }`;
const BY_SYSTEM = before("- include_vars: '{{ ansible_distribution }}.yml'");

it.each<[string, Record<string, string>, string]>([
  [
    'lineinfile',
    after(
      "- lineinfile: { path: /etc/patroni/patroni.yml, regexp: synchronous_mode, line: '    synchronous_mode: false' }",
    ),
    'false',
  ],
  ['an edit that may run', after(`- { command: date, register: first }\n- { ${EDIT}, when: first.rc }`), 'true first'],
  [
    'an edit that may run, and changes nothing',
    after(
      '- { command: date, register: first }\n- { replace: path=/etc/patroni/patroni.yml regexp=absent, when: first.rc }',
    ),
    'true',
  ],
  [
    'an edit of an unknown path',
    after(
      `- { find: paths=/etc, register: found }\n- { replace: { path: '{{ item.path }}', ${TURN_OFF} }, loop: '{{ found.files }}' }`,
    ),
    'true found',
  ],
  [
    'module_defaults',
    after(
      `- module_defaults: { replace: { path: /etc/patroni/patroni.yml }, some.other.module: {} }\n  block: [replace: { ${TURN_OFF} }]`,
    ),
    'false',
  ],
  ['a keyword that is not applied', after(`- { ${EDIT}, check_mode: true }`), 'true replace'],
  [
    "a handler with its role's name",
    { ...after("  notify: 'node : tune'"), 'roles/node/handlers/main.yml': `- { name: tune, ${EDIT} }\n` },
    'false',
  ],
  [
    'a role that is also a dependency',
    {
      'site.yml': '- hosts: db\n  roles: [node, tune, last]\n',
      'roles/tune/tasks/main.yml': `- ${EDIT}\n`,
      'roles/last/meta/main.yml': 'dependencies: [node]\n',
    },
    'false',
  ],
  [
    'a rescue',
    before('- { block: [command: date], rescue: [set_fact: is_synchronous=false] }'),
    '{{ is_synchronous }}',
  ],
  [
    'a rescue that fails',
    before('- { block: [command: date], rescue: [set_fact: is_synchronous=false, fail: msg=a] }'),
    'true',
  ],
  [
    'a file that the repository has',
    {
      ...before(
        "- { stat: 'path={{ playbook_dir }}/own.yml', register: own }\n- { include_vars: own.yml, when: own.stat.exists }",
      ),
      'own.yml': OFF,
    },
    'false',
  ],
  [
    'an option that is not applied',
    { ...before('- include_vars: { file: own.yml, hash_behaviour: merge }'), 'own.yml': OFF },
    '{{ is_synchronous }}',
  ],
  [
    'a system that decides',
    { ...BY_SYSTEM, 'vars/Ubuntu.yml': 'a: 1\n', 'vars/Debian.yml': OFF },
    'true ansible_distribution',
  ],
  ['the only system that it supports', { ...BY_SYSTEM, 'vars/Debian.yml': OFF }, 'false'],
  ['a system that decides only a path', { [NODE]: TEMPLATE.replace('/data', '/{{ ansible_os_family }}') }, 'true'],
  [
    'a size that decides',
    { 'group_vars/db.yml': "is_synchronous: '{{ ansible_memtotal_mb > 4000 }}'\n" },
    'true ansible_memtotal_mb',
  ],
  [
    'a made-up host name',
    { hosts: '[db]\n10.1.0.[1:3]\n', ...after(`- { ${EDIT}, when: ansible_hostname == 'one' }`) },
    'true ansible_hostname',
  ],
  ['a missing role', { 'site.yml': '- hosts: db\n  roles: [node, somebody.tuning]\n' }, 'true somebody.tuning'],
  [
    'a missing role elsewhere',
    { 'site.yml': '- { hosts: db, roles: [node] }\n- { hosts: localhost, roles: [somebody.tuning] }\n' },
    'true',
  ],
  [
    'an action that ends a role',
    after(`- meta: end_role\n${WRITE_TEMPLATE}  vars: { is_synchronous: false }`),
    'false end_role',
  ],
  [
    'an action that ends another role',
    { 'site.yml': '- hosts: db\n  roles: [own, node]\n', 'roles/own/tasks/main.yml': '- meta: end_role\n' },
    'true',
  ],
  ['an action that is not applied', before('- meta: clear_facts'), 'true clear_facts'],
  ['an action of an unknown module', after('- some.other.tune: { config: /etc/patroni/patroni.yml }'), 'true tune'],
  ['an action on its folder', after('- unarchive: { src: own.tgz, dest: /etc/patroni/ }'), 'true unarchive'],
  ['a proxy on one system', after(`- ${proxyOn('Debian')}`), 'true ansible_distribution'],
  ['a proxy on a rare system', after(`- ${proxyOn('Gentoo')}`), 'true ansible_distribution'],
  [
    'a proxy on a system that the nodes cannot have',
    {
      ...before('- dnf: name=patroni'),
      hosts: '[db]\ndb1 ansible_host=10.1.0.1\ndb2 ansible_host=10.1.0.2\n[lb]\nlb1 ansible_host=10.1.0.9\n',
      'site.yml': `- { hosts: db, roles: [node] }\n- { hosts: lb, tasks: [${proxyOn('Debian')}] }\n`,
    },
    'true ansible_distribution',
  ],
  ['a vars plugin', { 'vars_plugins/own.py': '' }, 'true own.py'],
  ['a large file of variables', { 'host_vars/db1.yml': `${OFF}${'# A comment\n'.repeat(100_000)}` }, 'false'],
  [
    "a package's file that stays",
    after(
      '- copy: { content: "listen a\\n  bind :5000\\n  server a 10.1.0.1:5432", dest: /etc/haproxy/haproxy.cfg, force: false }',
    ),
    'true force',
  ],
])('has the right setting or a doubt with %s', async (_what, files, expected) => {
  const { lines, unread } = await read({ ...SYNCHRONOUS, ...files });
  const [, value] = /synchronous_mode: (.*) </.exec(lines.join('\n')) ?? [];
  expect([value, ...unread].join(' ')).toBe(expected);
});

it('copies into a folder that a task has made, and names the role of an unknown proxy', async () => {
  const { launches, unread } = await read({
    'site.yml': '- hosts: db\n  roles: [node, somebody.pgpool]\n',
    'roles/node/templates/node.yml': TEMPLATE,
    [TASKS]: `- file: path=/opt/db/ state=directory
- template: src=node.yml dest=/opt/db
- copy: { content: ExecStart=/bin/patroni /opt/db/node.yml, dest: /etc/systemd/system/patroni.service }
`,
  });
  expect([launches.length, unread]).toEqual([3, ['somebody.pgpool']]);
});

it("takes the caller's variables for those of the repository, for facts and for results", async () => {
  const folder = await writeRepository({
    [TASKS]: `- { command: date, register: first }\n${WRITE_TEMPLATE}  when: first.rc == 0\n`,
    [NODE]: '{{ is_synchronous }} {{ ansible_distribution }} {{ ansible_facts.distribution }}',
  });
  const variables = { is_synchronous: true, first: { rc: 0 }, ansible_distribution: 'Debian' };
  const { plans } = await withSandbox([folder], (one) => render(one, { playbooks: [], inventory: [], variables }));
  expect(plans[0]?.result?.hosts[0]?.files).toMatchObject([{ text: 'True Debian Debian', gaps: [] }]);
});

it('gives a bare role to the hosts of --inventory', async () => {
  const { launches } = await read({ 'site.yml': null, 'group_vars/db.yml': null }, 'hosts');
  expect(launches).toHaveLength(3);
});

it.each([
  [{ hosts: null }, /expected an Ansible inventory for .*site.yml, got none/],
  [{ hosts: '[web]\nweb1\n' }, /no host matches db/],
  [{ staging: '[db]\ndb9 ansible_host=10.2.0.1\n' }, /--inventory .*hosts\n.*--inventory .*staging/],
  [{ 'group_vars/db.yml': 'a: 1\nb: CANARY: c\n' }, /group_vars\/db.yml:2:10: expected a file that ansible-core/],
  [{ [NODE]: `${TEMPLATE}{% if %}\n` }, /patroni.yml.j2:25: template/],
])('gives no verdict, case %#', async (files, message) => {
  await expect(read(files)).rejects.toThrow(message);
});

const play = (hosts: string, vars = '{}'): string => `- { hosts: ${hosts}, vars: ${vars}, roles: [node] }\n`;
const SLOW = '- command: patronictl edit-config --force -s ttl=120\n';

it.each<[string, Record<string, string | null>, Truth, string[]]>([
  ['a literal edit-config', { [TASKS]: WRITE_TEMPLATE + SLOW }, {}, ['1']],
  [
    'a playbook for each host',
    { 'site.yml': null, 'a.yml': play('db1'), 'b.yml': play('db2'), 'c.yml': play('db3') },
    {},
    ['0'],
  ],
  [
    "a task's result",
    {
      [TASKS]: `- { command: date, register: seen }\n${WRITE_TEMPLATE}`,
      [NODE]: `${TEMPLATE}{% if seen.rc == 0 %}\ntags: { nofailover: true }\n{% endif %}\n`,
    },
    { answers: { '--extra-vars seen': '{ rc: 0 }' } },
    ['2 > 1'],
  ],
])('follows each printed step with %s', async (_name, files, truth, ways) => {
  expect(await followSteps(await writeRepository(files), truth)).toEqual(ways);
});

it.each([
  ["release > '14'", 1, 'nofailover'],
  ['release == 16 and not rc and rc == 0', 1, 'no-successor'],
  ["release in ['16', '17'] and rc == 0", 1, 'no-successor'],
  ["release.startswith('1')", 1, 'no-successor'],
  ["release | int > '14'", 2, "'>' not supported between instances of 'int' and 'str'"],
  ['first and second', 2, 'audit --ssh HOSTS --static'],
])('judges the condition %s with a given release', async (condition, code, text) => {
  const folder = await writeRepository({
    [NODE]: `${TEMPLATE}{% if ${condition} %}\ntags: { nofailover: true }\n{% endif %}\n`,
  });
  const { exitCode, stdout } = await auditFolder([folder, '--extra-vars', 'release=16', '--extra-vars', 'rc=0']);
  expect([exitCode, stdout.replaceAll(/\s+/g, ' ')]).toEqual([code, expect.stringContaining(text)]);
});

it('says that it needs an engine', async () => {
  const folder = await writeRepository();
  const { stderr } = await startCli(['audit', folder, '--static'], { DOCKER_HOST: `unix://${folder}/none.sock` });
  expect(stderr).toMatch(/rendered in a container[^]*--ssh HOSTS/);
});

it("points SARIF at the variable's line, and writes neither a secret nor a patch", async () => {
  const [folder, out] = [await writeRepository(), await folderUntilExit()];
  const sarif = join(out, 'audit.sarif');
  const { exitCode } = await startCli(['audit', folder, '--static', '--rpo', '0', '--out', out, '--sarif', sarif]);
  expect(exitCode).toBe(1);
  expect(readFileSync(sarif, 'utf8')).toMatch(/group_vars\/db.yml"[^\]]*"startLine": ?2/);
  for (const entry of readdirSync(out, { recursive: true, withFileTypes: true }).filter((one) => one.isFile()))
    expect(readFileSync(join(entry.parentPath, entry.name), 'utf8')).not.toMatch(/CANARY|^\+\+\+ /m);
});

it.each([
  { [TASKS]: `${WRITE_TEMPLATE}- command: patronictl edit-config --apply /etc/dynamic.yml\n` },
  { 'group_vars/db.yml': `is_synchronous: "{{ lookup('env', 'SYNC') }}"\n` },
])('neither fails nor passes by a setting that is not known, case %#', async (files) => {
  const args = [await writeRepository(files), '--static', '--rpo', '0', '--out', await folderUntilExit()];
  const { exitCode, stdout } = await startCli(['audit', ...args]);
  expect(exitCode, stdout).toBe(2);
});
