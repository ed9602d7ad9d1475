import { once } from 'node:events';
import { chmodSync, readdirSync, symlinkSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { variablesOf } from '../../../cluster/source/env-file.js';
import { locateLine } from '../../../cluster/source/source.js';
import { composeVersionOfCommand } from '../../../infra/setup/compose-plugin.js';
import { findSources, type FileOptions } from '../folder/find-sources.js';
import { importWithDefaults } from '../import-stack.js';
import { writeTree, type Tree } from '../testing/write-tree.js';

const NODE =
  'scope: shop\nrestapi:\n  listen: 0.0.0.0:8008\netcd3:\n  host: dcs:2379\npostgresql:\n  listen: 0.0.0.0:5432\n  data_dir: /data\n';
const PLAIN = 'image: own, command: patroni /p.yml, volumes: ["./node.yml:/p.yml"]';
const compose = (node = PLAIN, more = ''): string => `x-node: &node { ${node} }
services:
  db1: { <<: *node, environment: { PATRONI_NAME: db1 } }
  db2: { <<: *node, environment: [PATRONI_NAME=db2] }
${more}`;
const withScript = (script: string): Tree => ({
  'compose.yaml': compose('build: .'),
  Dockerfile:
    'ARG V=16\nFROM postgres:$V\nRUN pip install \\\n patroni[etcd3]==4.0.4\nCOPY node.yml /p.yml\nCOPY *.sh /usr/bin\nCMD ["start.sh"]\n',
  'start.sh': `#!/bin/sh\n${script}\n`,
});

async function read(tree: Tree, options: (root: string) => FileOptions = () => ({})) {
  const root = writeTree({ 'node.yml': NODE, 'compose.yaml': compose(), ...tree });
  const short = (text = ''): string => text.replaceAll(`${root}/`, '');
  const { sources, files } = await findSources({ paths: [root], ...options(root) });
  const { launches = [], differences = [], configCommands = [] } = sources.deployed ?? {};
  return {
    sources,
    launches,
    short,
    runs: launches.map((one) => short([one.host?.name, one.program, ...one.files.map(({ path }) => path)].join(' '))),
    unread: [
      ...differences.filter(({ kind }) => kind === 'unread').map(({ at, name }) => short(`${at} ${name}`)),
      ...configCommands.map(({ path, line }) => short(`${path}:${line} edit-config`)),
    ],
    left: files.left.map(({ path }) => short(path)),
  };
}

const BOTH = ['db1 patroni node.yml', 'db2 patroni node.yml'];

function putOnPath(name: string, script: string): void {
  const folder = writeTree({ [name]: `#!/bin/sh\n${script}\n` });
  chmodSync(join(folder, name), 0o755);
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

it('says that Compose is missing, and needs none for plain files', async () => {
  putOnPath('docker', `echo "docker: 'compose' is not a docker command." >&2; exit 1`);
  await expect(read({})).rejects.toMatchObject({ code: 'COMPOSE_MISSING' });
  const { sources } = await read({
    'compose.yaml': 'services:\n  web:\n    image: web\n    environment:\n      DB_HOST: patroni\n',
  });
  expect([sources.found?.patroni?.length, sources.differences]).toEqual([1, undefined]);
});

describe.skipIf((await composeVersionOfCommand()) === null)('a Compose project', { timeout: 60_000 }, () => {
  it.each([
    ['. /usr/bin/role.sh', 'db'],
    ['source /usr/bin/role.sh', 'db'],
    ['source /usr/bin/role.sh other', 'other'],
    ['exec sh /usr/bin/role.sh', 'none'],
  ])("gives a sourced script its caller's arguments, unless it has its own: %s", async (call, role) => {
    const branch = (pattern: string, value: string) => `${pattern}) export PATRONI_NAMESPACE=${value} ;;\n`;
    const branches = branch('db', 'db') + branch('other', 'other') + branch('*', 'none');
    const { launches } = await read({
      ...withScript(call),
      'compose.yaml': compose('build: ., command: start.sh db'),
      'role.sh': `case "$1" in\n${branches}esac\nexec patroni /p.yml\n`,
    });
    expect(launches[0]?.env).toContainEqual(expect.objectContaining({ name: 'PATRONI_NAMESPACE', value: role }));
  });

  it('gives hosts, files, flags and releases, and leaves what it does not deploy', async () => {
    const more = `  dcs:
    image: registry.example/coreos/etcd:v3.5.9
    networks: { default: { aliases: [store], ipv4_address: 192.0.2.9 } }
    container_name: one
    command: >
      etcd --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://dcs:2379
      --election-timeout=2000
  lb: { image: "haproxy:3.0-alpine", configs: [{ source: lb, target: /usr/local/etc/haproxy/haproxy.cfg }] }
  spare: { <<: *node, profiles: [later] }
  ctl: { <<: *node, command: patronictl -c /p.yml list }
configs:
  lb:
    content: |
      listen writes
        bind :5000
        option httpchk GET /primary
        server db1 db1:5432 check port 8008
`;
    const { runs, launches, left, unread, sources } = await read({
      'compose.yaml': compose(PLAIN, more),
      'try.yml': NODE,
    });
    expect([runs, left, unread]).toEqual([[...BOTH, 'dcs etcd', 'lb haproxy compose.yaml'], ['try.yml'], []]);
    expect(launches[2]).toMatchObject({ release: '3.5.9', host: { addresses: ['192.0.2.9', 'store', 'one'] } });
    expect(launches[2]?.args?.map(({ line }) => line)).toEqual([10, 10, 11]);
    expect(launches[3]?.files.map((file) => locateLine(file, 2).line)).toEqual([19]);
    expect((await importWithDefaults(sources)).stack).toMatchObject({ nodes: 2, settings: { etcdElectionMs: 2000 } });
  });

  it("points each variable at the line that sets it, and takes none from the caller's environment", async () => {
    vi.stubEnv('ABSENT', 'ours');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { launches, short, unread } = await read({
      'compose.yaml': compose(`${PLAIN}, extends: { file: base/b.yml, service: b }`),
      'base/b.yml': 'services:\n  b:\n    env_file: b.env\n',
      'base/b.env': '\nPATRONI_A=a\n',
      '.env': '\n\nB=b\n',
      'compose.override.yaml':
        'services:\n  db1:\n    environment:\n      PATRONI_B: ${B}\n      PATRONI_C: ${ABSENT:-c}$$\n      PATRONI_D: ${ABSENT:?}\n',
    });
    expect(launches[0]?.env.slice(1).map(({ value, file, line }) => short(`${value} ${file}:${line}`))).toEqual([
      'a base/b.env:2',
      'b .env:3',
      'c$ compose.override.yaml:5',
      '{{ ABSENT }} compose.override.yaml:6',
      'db1 compose.yaml:3',
    ]);
    expect(unread).toEqual(['compose.override.yaml:6 ABSENT']);
  });

  it('takes --env-file for a missing env file', async () => {
    const tree = {
      'compose.yaml': compose(`${PLAIN}, env_file: .env, ports: ["\${PORT}:5432"]`),
      sample: 'PATRONI_SCOPE=lab\n',
    };
    expect((await read(tree)).unread).toEqual(['compose.yaml:1 env_file']);
    const { unread, launches } = await read(tree, (root) => ({ envFile: [join(root, 'sample')] }));
    expect([unread, variablesOf(launches[0]?.env ?? [])['PATRONI_SCOPE']]).toEqual([[], 'lab']);
  });

  it.each<[string, Tree, string[]]>([
    ['a supervisor', withScript('exec supervisord -c /s.conf'), ['compose.yaml:3 image-db1']],
    [
      'a script that the Dockerfile prints',
      {
        ...withScript(''),
        Dockerfile:
          "FROM a\nCOPY node.yml /p.yml\nRUN echo '#!/bin/sh\\n\\\nexec patroni /p.yml' > /go.sh\nCMD /go.sh\n",
      },
      [],
    ],
    [
      'an image that another file builds',
      {
        ...withScript('patroni /p.yml'),
        'compose.yaml': compose('image: own'),
        'ci/build.yml': 'services:\n  a: { image: "own:latest", build: .. }\n',
      },
      [],
    ],
    [
      "etcd behind the entrypoint of Patroni's image",
      { 'compose.yaml': compose(PLAIN, '  dcs: { image: patroni, command: etcd --name a }') },
      ['compose.yaml:5 image-patroni'],
    ],
    [
      'an override in a subfolder',
      {
        'compose.yaml': '',
        'a/compose.yaml': compose(PLAIN.replace('./', '../')),
        'a/compose.own.yaml': 'services:\n  db1: { command: patroni }\n',
      },
      ['a/compose.own.yaml:1 compose.own.yaml'],
    ],
    ['an unknown proxy', { 'compose.yaml': compose(PLAIN, '  pool: { image: pgcat }') }, ['compose.yaml:5 pool']],
    ['a user that is named after a program', withScript('setpriv --reuid patroni --regid etcd patroni /p.yml'), []],
    ['a placeholder that nothing fills', { 'node.yml': `${NODE}name: \${A}\nnamespace: \${B}\n` }, ['node.yml:10 B']],
    ['an include', { 'compose.yaml': 'include: [db/a.yml]\n', 'db/a.yml': compose(PLAIN.replace('./', '../')) }, []],
    ['a profile of all nodes', { 'compose.yaml': compose(`${PLAIN}, profiles: [ha]`) }, []],
    [
      'a script that only prepares',
      withScript('F=/p.yml\nchown a "$F"\nuntil nc dcs; do :; done\nexec gosu patroni patroni "$F"'),
      [],
    ],
    [
      'a script that edits',
      withScript('sed -i /ttl/d /p.yml\ncp /p.yml /q.yml\nsu a -c "patroni /q.yml"'),
      ['start.sh:2 start.sh'],
    ],
    [
      'a script that may append',
      withScript('[ -f /a ] && cat >>/p.yml <<E\npatroni x\nE\npatroni /p.yml'),
      ['start.sh:2 start.sh'],
    ],
    [
      'a key that is not known',
      { 'compose.yaml': compose(`${PLAIN}, volumes_from: [a]`) },
      ['compose.yaml:1 volumes_from'],
    ],
    [
      'harmless keys',
      { 'compose.yaml': compose(`${PLAIN}, shm_size: 1g, x-a: 1`, '  a: { image: a, pid: host }') },
      [],
    ],
    ['its data on a tmpfs', { 'compose.yaml': compose(`${PLAIN}, tmpfs: [/data]`) }, ['compose.yaml:3 tmpfs']],
    [
      'a hook that edits',
      { 'compose.yaml': compose(`${PLAIN}, post_start: [{ command: [sed, -i, /ttl/d, /p.yml] }]`) },
      ['compose.yaml:1 compose.yaml'],
    ],
    [
      'a hook that only prepares',
      { 'compose.yaml': compose(`${PLAIN}, post_start: [{ command: chown a /data }]`) },
      [],
    ],
    [
      "an application's own env files",
      {
        'compose.yaml': compose(PLAIN, '  app: { image: a, env_file: [a.env, { path: b.env, format: raw }] }'),
        'a.env': 'a.b[0]=c\n',
        'b.env': 'A="b$c\\\n',
      },
      [],
    ],
    ['a further file with images', { 'compose.prod.yaml': compose() }, ['compose.prod.yaml:1 compose.prod.yaml']],
    ['a default file that Compose ignores', { 'docker-compose.yml': compose(PLAIN.replace('node', 'none')) }, []],
    [
      'a proxy of any protocol',
      {
        'compose.yaml': compose(PLAIN, '  lb: { image: nginx, volumes: ["./a.conf:/a.conf"] }'),
        'a.conf': 'server db1:5432;',
      },
      ['compose.yaml:5 lb'],
    ],
    ...[
      ['b', ['compose.yaml:3 .env']],
      ['c', []],
    ].map(([mode, unread]): [string, Tree, string[]] => [
      `a default that the example of .env sets to ${String(mode)}`,
      {
        'compose.yaml': compose(PLAIN.replace('node', '${MODE:-node}')),
        '.env.example': `MODE=${String(mode)}\n`,
        'b.yml': `${NODE}bootstrap: { dcs: { ttl: 90 } }\n`,
        'c.yml': NODE.replace('/data', '/other'),
      },
      unread as string[],
    ]),
    ['a condition', withScript('[ -f /a ] && export PATRONI_SCOPE=b\npatroni /p.yml'), ['start.sh:2 PATRONI_SCOPE']],
    ["a script of the image's", withScript('. /more\npatroni /p.yml'), ['start.sh:2 start.sh']],
    [
      'an unknown image',
      { 'compose.yaml': compose('image: own, volumes: ["./node.yml:/p.yml"]') },
      ['compose.yaml:3 image-own'],
    ],
    [
      'a later change',
      { 'compose.yaml': compose(PLAIN, '  init: { image: own, command: patronictl edit-config }') },
      ['compose.yaml:5 edit-config'],
    ],
    [
      'a further file',
      { 'compose.prod.yaml': 'services:\n  db1: { command: patroni }\n' },
      ['compose.prod.yaml:1 compose.prod.yaml'],
    ],
    [
      'a pooler without a file',
      { 'compose.yaml': compose(PLAIN, '  pool: { image: edoburu/pgbouncer }') },
      ['compose.yaml:5 pool'],
    ],
  ])('has its nodes with %s', async (_what, tree, unread) => {
    expect(await read(tree)).toMatchObject({ runs: BOTH, unread });
  });

  it.each(['envsubst <', 'sed -e "s|\\${ME}|$ME|g"'])(
    'fills a template as %s does, and reads releases from the Dockerfile',
    async (command) => {
      const script = withScript(
        `if [ -z "$ME" ]; then\n export ME=$(hostname)\nfi\n${command} /p.yml > /q.yml\nexec patroni /q.yml`,
      );
      const { launches, unread, sources } = await read({ ...script, 'node.yml': `${NODE}name: \${ME}\n` });
      expect(launches[1]).toMatchObject({
        release: '4.0.4',
        files: [{ text: `${NODE}name: db2\n`, renderedBy: 'Compose' }],
      });
      expect([unread, sources.deployed?.releases]).toEqual([[], { postgresql: '16' }]);
    },
  );

  it.each([
    ['archive_command: pgbackrest --stanza={{ STANZA }} archive-push %p', []],
    ['archive_command: {{ STANZA }}', ['node.yml:9 STANZA']],
    ['synchronous_commit: {{ STANZA }}', ['node.yml:9 STANZA']],
  ])('lacks the value of a variable in `%s`, and so leaves %j unread', async (line, names) => {
    const script = withScript('envsubst < /p.yml > /q.yml\nexec patroni /q.yml');
    const { unread } = await read({ ...script, 'node.yml': `${NODE}${line}\n` });
    expect([...new Set(unread)]).toEqual(names);
  });

  it('reads here-documents with the variables of each container', async () => {
    const script = `cat > /q.yml <<E\n${NODE}name: $PATRONI_NAME\nE\ncat <<-'E' >> /q.yml\n\t# $A\nE\npatroni /q.yml`;
    const { launches, unread } = await read(withScript(script));
    const [file] = launches[1]?.files ?? [];
    expect([file?.text, unread]).toEqual([`${NODE}name: db2\n# $A\n`, []]);
    expect([1, 10].map((line) => file && locateLine(file, line).line)).toEqual([3, 14]);
  });

  it('takes COMPOSE_FILE from --env-file, and states the defaults that it takes', async () => {
    const { runs, sources } = await read(
      {
        'a.env': 'COMPOSE_FILE=compose.yaml:more/b.yaml\n',
        'more/b.yaml': 'services:\n  db1: { image: own, volumes: ["./${MODE:-b}.yml:/p.yml"] }\n',
        'b.yml': NODE,
      },
      (root) => ({ envFile: [join(root, 'a.env')] }),
    );
    expect(runs).toEqual(['db1 patroni b.yml', 'db2 patroni node.yml']);
    expect(sources.deployed?.differences).toMatchObject([{ was: 'MODE', kind: 'default' }]);
  });

  it('counts replicas, and only the servers of Consul', async () => {
    const agents = '  dcs: { image: consul, command: agent -server }\n  client: { image: consul, command: agent }\n';
    const { launches, sources } = await read({
      'compose.yaml': compose(`${PLAIN}, deploy: { replicas: 2 }`, agents),
      'node.yml': NODE.replace('etcd3', 'consul'),
    });
    expect([launches.length, sources.deployed?.dcsHosts?.map(({ name }) => name)]).toEqual([4, ['dcs']]);
  });

  it("gives a script an IP address where it asks for the container's", async () => {
    const { launches } = await read(
      withScript('etcd --listen-client-urls "http://$(hostname -i):2379" &\npatroni /p.yml'),
    );
    expect(launches[0]?.args?.[1]?.text).toBe('http://198.18.0.1:2379');
    expect(launches[0]?.host?.addresses).toContain('198.18.0.1');
  });

  it('has the nodes of Spilo, whose settings stay unread', async () => {
    const tree = {
      'compose.yaml': compose('image: registry.example/zalando/spilo-16, env_file: a.env'),
      'a.env': 'SCOPE=a\nETCD3_HOST=b:2379\n',
    };
    const { sources, unread } = await read(tree);
    const { stack, deployment } = await importWithDefaults(sources);
    expect([stack.nodes, unread]).toEqual([2, ['compose.yaml:3 image-spilo-16']]);
    expect(deployment.patroni.unknownSettings).toContain('watchdog');
  });

  it('sends no writes through a second PgBouncer that is for reads', async () => {
    const pools = ['pool-ro', 'pool'].map(
      (name) => `  ${name}: { image: edoburu/pgbouncer, volumes: ["./${name}.ini:/etc/pgbouncer/pgbouncer.ini"] }\n`,
    );
    const ini = (port: number): string => `[databases]\n* = host=db1 port=${port}\n[pgbouncer]\nlisten_addr = *\n`;
    const { sources } = await read({
      'compose.yaml': compose(PLAIN, pools.join('')),
      'pool.ini': ini(5432),
      'pool-ro.ini': ini(5001),
    });
    const { deployment } = await importWithDefaults(sources);
    expect(deployment.pgbouncer.instances.map(({ launch }) => launch.host?.name)).toEqual(['pool']);
  });

  it('may consist of variables alone', async () => {
    const { sources } = await read({
      'compose.yaml': compose('image: own, command: patroni, env_file: a.env'),
      'a.env': 'PATRONI_SCOPE=lab\nPATRONI_ETCD3_HOST=dcs:2379\n',
    });
    expect((await importWithDefaults(sources)).members.map(({ name }) => name)).toEqual(['db1', 'db2']);
  });

  it.each<[Tree, RegExp]>([
    [withScript('render > /q.yml\npatroni /q.yml'), /start.sh:2:1: expected the patroni.yml of db1/],
    [
      { 'compose.yaml': compose(PLAIN.replace('./', '/etc/')) },
      /compose.yaml:3:1: .*no mount and no COPY gives it \/p.yml/,
    ],
    [{ 'compose.yaml': compose(PLAIN, '  a: [') }, /compose.yaml:5:\d+: expected one valid YAML/],
    [{ 'compose.yaml': compose(`${PLAIN}, hostname: "CANARY\${"`) }, /^(?![^]*CANARY).*Compose accepts/],
    [
      { 'compose.yaml': '', 'a/compose.yaml': compose(), 'b/compose.yaml': compose() },
      /of 2:\n.*a.compose.yaml\n.*b.compose.yaml/,
    ],
  ])('gets no verdict where its cluster is not known (%#)', async (tree, message) => {
    await expect(read(tree)).rejects.toThrow(message);
  });

  describe('beside files of its machine', () => {
    const outside = {
      'far.yml': NODE.replace('shop', 'CANARY'),
      'far.env': 'PATRONI_SCOPE=CANARY\n',
      'bad.env': 'CANARY"[ x\n',
      'far-compose.yml': 'services:\n  b: { image: own, environment: { PATRONI_SCOPE: CANARY } }\n',
      'far/Dockerfile': 'FROM a\nENV PATRONI_SCOPE=CANARY\n',
      'far/CANARY.yml': NODE,
    };
    const mount = (source: string): string => PLAIN.replace('./node.yml', source);
    const FROM_FOLDER = 'image: own, command: patroni /conf, volumes: ["./conf:/conf"]';

    async function readBeside(tree: Tree, links: Record<string, string> = {}, named: string[] = []): Promise<string> {
      const own = Object.entries({ 'node.yml': NODE, 'conf/a.yml': NODE, 'compose.yaml': compose(), ...tree });
      const root = writeTree({ ...outside, ...Object.fromEntries(own.map(([path, text]) => [`repo/${path}`, text])) });
      for (const [path, target] of Object.entries(links)) symlinkSync(join(root, target), join(root, 'repo', path));
      return findSources({ paths: ['repo', ...named].map((path) => join(root, path)) }).then(JSON.stringify, String);
    }

    it.each<[string, Tree, Record<string, string>?]>([
      ['env_file', { 'compose.yaml': compose(`${PLAIN}, env_file: ../far.env`) }],
      [
        'an optional env_file',
        { 'compose.yaml': compose(`${PLAIN}, env_file: [{ path: ../bad.env, required: false }]`) },
      ],
      ["Git's own files", { 'compose.yaml': compose(`${PLAIN}, env_file: .git/a`), '.git/a': outside['far.env'] }],
      ['a link as .env', {}, { '.env': 'bad.env' }],
      ['a link as the override', {}, { 'compose.override.yaml': 'far-compose.yml' }],
      ['COMPOSE_FILE', { '.env': 'COMPOSE_FILE=compose.yaml:../far-compose.yml\n' }],
      ['include', { 'compose.yaml': compose(PLAIN, 'include: [../far-compose.yml]') }],
      [
        "an include's variables",
        { 'compose.yaml': compose(PLAIN, 'include: [{ path: a.yml, env_file: ../bad.env }]'), 'a.yml': '' },
      ],
      ['extends', { 'compose.yaml': compose(`${PLAIN}, extends: { file: ../far-compose.yml, service: b }`) }],
      ['a mount', { 'compose.yaml': compose(mount('../far.yml')) }],
      ['a mounted folder', { 'compose.yaml': compose(mount('../far')) }],
      ['a mounted link', { 'compose.yaml': compose(mount('./link')) }, { link: 'far.yml' }],
      ['a link in a mounted folder', { 'compose.yaml': compose(FROM_FOLDER) }, { 'conf/b.yml': 'far.yml' }],
      [
        'a config',
        {
          'compose.yaml': compose(
            'image: own, command: patroni /a, configs: [a]',
            'configs: { a: { file: ../far.yml } }',
          ),
        },
      ],
      [
        'a secret',
        {
          'compose.yaml': compose(
            'image: own, command: patroni /run/secrets/a, secrets: [a]',
            'secrets: { a: { file: ../far.yml } }',
          ),
        },
      ],
      ['a build context', { 'compose.yaml': compose(`${PLAIN}, build: ../far`) }],
      [
        'COPY',
        { 'compose.yaml': compose('build: .'), Dockerfile: 'FROM a\nCOPY ../far.yml /p.yml\nCMD patroni /p.yml\n' },
      ],
    ])('reads none of them through %s, and says so', async (_what, tree, links) => {
      const all = await readBeside(tree, links);
      expect(all).not.toContain('CANARY');
      expect(all).toMatch(/outside (the repository|it)|of the repository to extend/);
    });

    it('reads one that is named, or that lies in the same repository', async () => {
      const tree = { 'compose.yaml': compose(`${PLAIN}, env_file: ../far.env`) };
      expect(await readBeside(tree, {}, ['far.env'])).toContain('CANARY');
      expect(await readBeside(tree, {}, ['bad.env'])).not.toContain('CANARY');
      expect(await readBeside({ ...tree, '../.git/HEAD': '' })).toContain('CANARY');
    });
  });

  it.each([
    ['init: true', 'not-passed'],
    ['privileged: false, devices: [/dev/fuse]', 'not-passed'],
    ['privileged: true', undefined],
    ['privileged: "${ROOTLY}"', undefined],
    ['devices: ["/dev/watchdog0:/dev/wd"]', undefined],
    ['devices: [{ source: /dev/watchdog, target: /dev/watchdog }]', undefined],
    ['devices: ["${DEVICE}"]', undefined],
    ['device_cgroup_rules: ["c 10:130 rwm"]', undefined],
  ])('tells whether a node with %s has a watchdog device', async (keys, device) => {
    const { sources } = await read({ 'compose.override.yaml': `services:\n  db2: { ${keys} }\n` });
    const { layout } = (await importWithDefaults(sources)).stack;
    expect(Object.values(layout?.nodes ?? {}).map(({ watchdog }) => watchdog?.device)).toEqual(['not-passed', device]);
  });

  it('runs no command of the repository, and fetches nothing', async () => {
    const marks = writeTree({});
    const touch = `touch ${marks}/ran`;
    let connections = 0;
    const server = createServer((socket) => {
      connections += 1;
      socket.destroy();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    for (const name of ['git', 'planted']) putOnPath(name, touch);
    const more = `  a: { provider: { type: planted } }
  b: { build: "http://${address}/b.git", entrypoint: ${touch}, post_start: [{ command: ${touch} }], healthcheck: { test: ${touch} } }
include: ["http://${address}/a.git", "oci://${address}/a", "\${FAR}"]
`;
    const tree = withScript(`${touch}\nA=$(${touch})\npatroni /p.yml`);
    const { runs, unread } = await read({
      ...tree,
      Dockerfile: `${String(tree['Dockerfile'])}RUN ${touch}\n`,
      'compose.yaml': compose('build: .', more),
      '.env': `A=\`${touch}\`\nFAR=http://${address}/c.git\nDOCKER_HOST=tcp://${address}\n`,
    });
    expect([readdirSync(marks), connections, runs, unread[0]]).toEqual([[], 0, BOTH, 'compose.yaml:7 include']);
  });
});

describe.skipIf((await composeVersionOfCommand()) === null)('a further Compose file of the project', () => {
  it.each([
    ['deploy: { resources: { limits: { cpus: "1.0" } } }', []],
    ['labels: { team: shop }, logging: { driver: local }', []],
    ['environment: { PATRONI_ETCD3_HOSTS: "a:2379,b:2379" }', ['compose.more.yml:1 compose.more.yml']],
  ])('with %s raises the doubts %j', async (keys, unread) => {
    expect((await read({ 'compose.more.yml': `services:\n  db1: { ${keys} }\n` })).unread).toEqual(unread);
  });
});
