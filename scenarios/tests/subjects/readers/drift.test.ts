import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { buildDriftCommand } from '../../../../src/cluster/state/drift-script.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ensureImages } from '../../../../src/infra/images/images.js';

const LOCAL = `scope: shop
restapi: { listen: '127.0.0.1:8008' }
etcd3: { host: '127.0.0.1:1' }
postgresql:
  listen: 127.0.0.1:5432
  authentication: { superuser: { username: postgres, password: CANARY }, replication: { username: copy } }
  pg_ident: [admins root postgres]
  parameters:
    work_mem: 8192`;
const DYNAMIC = {
  postgresql: {
    pg_hba: ['local all all peer', 'host all all ::1/128 md5 # loopback'],
    parameters: {
      ...{ TimeZone: 'UTC', jit: false, 'app.key': 'CANARY', log_line_prefix: "%m 'é' # \\ ", wal_keep_segments: 9 },
      ...{ no_such_parameter: 1, commit_siblings: 5000, restore_command: 'false', archive_command: '' },
    },
  },
};
/** Patroni's own code writes the files. A Patroni without its DCS then runs, and leaves them alone. */
const START = `export PATRONI_NAME=db1 PATRONI_POSTGRESQL_DATA_DIR=data PATRONI_POSTGRESQL_BIN_DIR=$(echo /usr/lib/postgresql/*/bin)
mkdir /tmp/node && cd /tmp/node && $PATRONI_POSTGRESQL_BIN_DIR/initdb -N data || exit
printf '%s\n' "$0" > patroni.yml; printf %s "$1" > data/patroni.dynamic.json
python3 -c '
from patroni.config import Config
from patroni.postgresql import Postgresql, mpp
files = Postgresql(Config("patroni.yml")["postgresql"], mpp.get_mpp({})).config
files.write_postgresql_conf(); files.replace_pg_hba(); files.replace_pg_ident()' || exit
tar cf /tmp/untouched.tar patroni.yml data/*.conf
patroni patroni.yml > /dev/null 2>&1 &`;

let container = '';

beforeAll(async () => {
  const { names } = await ensureImages(await connectEngine(), { targets: ['patroni'] });
  container = (
    await execa('docker', ['run', '-d', '--rm', '--network=none', '--entrypoint=sleep', names.patroni, '300'])
  ).stdout;
  await execa('docker', ['exec', '-u', 'postgres', container, 'sh', '-c', START, LOCAL, JSON.stringify(DYNAMIC)]);
  return () => execa('docker', ['rm', '-fv', container]);
});

/** Returns the exit code and the output of the comparison after an edit. It fails if that has written a file. */
async function compareAfter(edit: string, scope = 'shop'): Promise<[number | undefined, string]> {
  const script = `cd /tmp/node; tar xf /tmp/untouched.tar; cd data; ${edit}
    before=$(ls -lR --full-time /tmp/node); cd /; "$@" 2>&1; code=$?
    [ "$before" = "$(ls -lR --full-time /tmp/node)" ] && exit $code; exit 9`;
  const command = ['exec', '-u', 'root', container, 'sh', '-c', script, 'sh', ...buildDriftCommand(scope, 'db1')];
  const { exitCode, stdout } = await execa('docker', command, { reject: false });
  expect(stdout).not.toContain('CANARY');
  return [exitCode, stdout.replaceAll('/tmp/node/data/', '')];
}

/** Adds a line to Patroni's file, and leaves the two copies that a runbook leaves. */
const AS_CITUS = `echo 'citus: { group: 1, database: shop }' >> ../patroni.yml; touch -d 2020-01-01 ../patroni.yml`;
const editAsRunbook = (line: string): string =>
  `f=../patroni.yml; cp -p $f $f.before-1; echo "${line}" >> $f; touch -d 1hour $f; cp -p $f $f.after-1`;

it.each([
  'true',
  editAsRunbook('bootstrap: { dcs: { ttl: 20 } }'),
  `printf 'Work_Mem 8MB # the same\njit=off\n' >> postgresql.conf; sed -i 's/ /  /; $a # a note' pg_hba.conf`,
  'echo log_lock_waits = on >> postgresql.base.conf',
  `echo "work_mem = '9MB'" >> postgresql.auto.conf`,
  `${AS_CITUS}; printf "shared_preload_libraries = 'citus'\\ncitus.local_hostname = 'localhost'\\n" >> postgresql.conf`,
])('finds no difference after: %s', async (edit) => {
  expect(await compareAfter(edit)).toEqual([0, '']);
});

it.each([
  ['echo host shop app ::2/128 md5 >> pg_hba.conf', "pg_hba.conf: Patroni would remove 'host shop app ::2/128 md5'"],
  ['echo host all all all ldap ldapbindpasswd=CANARY >> pg_hba.conf', "remove 'host all all all ldap [hidden]'"],
  ['sed -i /^local/d pg_hba.conf', "add 'local all all peer'"],
  ['sed -i /^local/d pg_hba.conf; echo local all all peer >> pg_hba.conf', 'reorder the lines'],
  ['echo admins eve postgres >> pg_ident.conf', "pg_ident.conf: Patroni would remove 'admins eve postgres'"],
  ['echo log_lock_waits = on >> postgresql.conf', "change log_lock_waits from 'on' to None"],
  [`echo "archive_command = 'push CANARY'" >> postgresql.conf`, "change archive_command from '[hidden]' to ''"],
  [`echo "include_dir 'conf.d'" >> postgresql.conf`, "remove 'include_dir conf.d'"],
  [
    `echo "restore_command = 'get CANARY'" >> postgresql.auto.conf`,
    "postgresql.auto.conf: Patroni would change restore_command from '[hidden]' to None",
  ],
  [`echo "recovery_min_apply_delay = '1h'" >> postgresql.auto.conf`, "recovery_min_apply_delay from '1h' to None"],
  [AS_CITUS, "change shared_preload_libraries from None to 'citus'"],
  ['echo "    temp_buffers: 9MB" >> ../patroni.yml', "change temp_buffers from None to '9MB'"],
  ['echo "tags: { nosync: true }" >> ../patroni.yml; touch -d 1hour ../patroni.yml', 'nothing shows that it is loaded'],
  [editAsRunbook('log: { level: DEBUG }'), 'nothing shows that it is loaded'],
])('names the difference after: %s', async (edit, text) => {
  expect(await compareAfter(edit)).toEqual([1, expect.stringContaining(text)]);
});

it('says where it cannot compare', async () => {
  expect(await compareAfter('echo "a: CANARY: [" >> ../patroni.yml')).toEqual([
    2,
    expect.stringContaining('patroni.yml'),
  ]);
  expect(await compareAfter('true', 'another')).toEqual([2, expect.stringContaining('no running Patroni')]);
});
