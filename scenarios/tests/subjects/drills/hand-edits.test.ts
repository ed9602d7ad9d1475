import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { AuditResult } from '../../../../src/audit/result.js';
import { shellQuoted } from '../../../../src/core/shell.js';
import { REPORTS, startCli } from '../../support/cli.js';
import { onHost, sshOptions, withLab } from '../../support/lab.js';

const LINE = 'host shop app 192.0.2.7/32 scram-sha-256';
const EDIT = `cd /var/lib/postgresql/*/staging
echo '${LINE} # CANARY' >> pg_hba.conf; echo 'log_lock_waits = on' >> postgresql.conf
runuser -u postgres -- psql -c 'SELECT pg_reload_conf()'
sed -i '/unix_socket_directories/a\\    temp_buffers: 9MB' /etc/patroni/config.yml
printf '%s\\n' '[Unit]' Requires=patroni.service '[Service]' 'ExecStart=sleep infinity' > /etc/systemd/system/outbox.service
systemctl daemon-reload; systemctl start outbox`;

it("announces and copies edits by hand, and runs the plan's last line as printed", { timeout: 600_000 }, () =>
  withLab({ name: 'edits' }, async (lab) => {
    const out = join(REPORTS, lab.name);
    const plan = async (): Promise<string> =>
      (await startCli(['drill', ...sshOptions(lab), '--drills', 'leader-stop', '--out', out])).stdout.trim();
    expect(await plan()).toMatch(/ --allow-faults staging$/);

    await Promise.all(lab.hosts.map(({ name }) => onHost(lab, name, `sudo -n sh -ec ${shellQuoted(EDIT)}`)));
    const text = await plan();
    const command = text.split('\n').at(-1) ?? '';
    expect(command.split(' ').at(-1)?.split(',').sort(), text).toEqual([
      ...[
        'file:config.yml',
        'file:pg_hba.conf',
        'outbox.service',
        'setting:log_lock_waits',
        'setting:temp_buffers',
        'staging',
      ],
    ]);
    expect(text.match(/--allow-faults/g)).toHaveLength(1);

    const { stderr } = await execa('bash', ['-c', `patroni-chaos() { node dist/cli/main.js "$@"; }\n${command}`], {
      reject: false,
    });
    const stored = readFileSync(join(out, 'drill', 'latest', 'drill.json'), 'utf8');
    const { state, record } = JSON.parse(stored) as AuditResult;
    expect([state, record?.leader.after], stderr).toEqual(['complete', record?.leader.before]);
    const differences = record?.differences?.map((one) => one.text).join('\n') ?? '';
    for (const name of [LINE, 'log_lock_waits', 'temp_buffers']) expect(differences).toContain(name);
    const copies = join(/earlier files, with their secrets, are in (.*)/.exec(differences)?.[1] ?? '', 'db1');
    expect(
      readdirSync(copies)
        .map((name) => readFileSync(join(copies, name), 'utf8'))
        .join(),
    ).toContain('CANARY');
    expect(text + stderr + stored).not.toContain('CANARY');

    await onHost(lab, 'db1', `sudo -n -u postgres psql -c "ALTER SYSTEM SET work_mem = '9MB'"`);
    const resume = ['--resume', join(out, 'drill', 'latest'), '--allow-faults', lab.cluster, '--json'];
    const second = await startCli(['drill', ...sshOptions(lab), ...resume]);
    expect(second.stderr).toContain('1 drill ran earlier.');
    const resumed = (JSON.parse(second.stdout) as AuditResult).record;
    expect(resumed?.state).toEqual(record?.state);
    for (const name of [LINE, 'ALTER SYSTEM of work_mem']) expect(JSON.stringify(resumed?.differences)).toContain(name);
  }),
);
