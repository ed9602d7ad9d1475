import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readArchiveCommand } from './archive-command.js';

it.each([
  ['rsync -a postgres@db1:/wal/%f %p', 'db1', 'db1'],
  ['rsync -e "ssh -p 2222" db1:wal/%f "%p"', 'db1', 'db1'],
  ['/usr/bin/scp -q [2001:db8::1]:/wal/%f %p', '[2001:db8::1]', '[2001:db8::1]'],
  ['timeout 30 ssh -i /key -o BatchMode=yes wal@db1 cat /wal/%f > %p', 'db1', 'db1'],
  ["sh -c 'scp db1:/wal/%f.gz /tmp && gunzip /tmp/%f.gz'", 'db1', 'db1'],
  ['scp db1:/wal/%f %p || scp db2:/wal/%f %p', 'db1 | db2', 'db2'],
  ['scp db1:/wal/%f %p || exit 1', 'db1', ''],
  ['ssh db1 cat /wal/%f.gz | gunzip > %p', 'db1', ''],
  ['rsync db1::wal/%f %p', 'db1', ''],
  ['rsync rsync://db1/wal/%f %p', 'db1', ''],
  ['curl -u user:secret -o %p https://user:secret@db1:8443/%f', 'db1', ''],
  ['curl -sf db1:8080/wal/%f -o %p', 'db1', ''],
  ['pgbackrest --stanza=db2 --repo1-host db1 archive-get %f %p', 'db1', ''],
  ['pgbackrest --repo2-s3-endpoint=db1:9000 --pg1-host=db2 archive-get %f %p', 'db1', ''],
  ['barman-wal-restore -U barman db1 db2 %f %p', 'db1', ''],
  ['WALG_SSH_PREFIX=ssh://db1/wal wal-g wal-fetch %f %p', 'db1', ''],
  ['cp /net/db1/wal/%f %p', 'db1', ''],
  ['cp /archive/db1/%f %p', '', ''],
  ['barman-cloud-wal-restore s3://db1/ db1 %f %p', '', ''],
])('finds the hosts of %s', (command, hosts, fatal) => {
  const { alternatives, fatalHosts } = readArchiveCommand(command);
  expect([alternatives.map((one) => one.join()).join(' | '), fatalHosts.join()]).toEqual([hosts, fatal]);
});

it('takes any command with a guard at its end as not fatal', async () => {
  const word = fc.constantFrom('ssh', 'scp', 'rsync', 'db1', 'db1:/a', '-p', '"a b"', '|', '||', '&&', ';', '(', ')');
  await fc.assert(
    fc.property(fc.array(word), (words) => {
      expect(readArchiveCommand(`${words.join(' ')} || exit 1`).fatalHosts).toEqual([]);
    }),
    { seed: 1 },
  );
});
