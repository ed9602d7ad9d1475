import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { describeCluster, formatCluster } from '../audit/cluster/describe.js';
import { configPathOf } from '../audit/runbook/copies.js';
import { resolveChoices } from '../commands/request/choices.js';
import { readInput } from '../deployment/input/input.js';
import { describeChanges } from '../deployment/input/places.js';
import { findSources } from '../deployment/sources/folder/find-sources.js';
import { writeTree } from '../deployment/sources/testing/write-tree.js';
import { composeVersionOfCommand } from '../infra/setup/compose-plugin.js';
import { composeProject } from '../rules/testing/compose-project.js';
import { all, drop, OBJECTIVES, replace, sampleText, type Change } from '../rules/testing/sample.js';
import { warningsOf } from '../rules/weigh/configuration.js';
import { findScenario } from '../scenario/file/find.js';
import { loadToRun } from '../scenario/file/to-run.js';
import { describeForegone } from './run/foregone.js';
import { validateCommand } from './scenarios/validate.js';

const hasCompose = (await composeVersionOfCommand()) !== null;

/** Returns what the files decide about leader-kill, on one line. It is empty if only a run can tell. */
async function ask(folder: string, ...more: string[]): Promise<string> {
  const choices = await resolveChoices({ config: [folder, ...more], rtoMs: 45_000 });
  const scenario = await loadToRun(await findScenario('leader-kill'), choices);
  const text = await describeForegone({ scenario }, { width: 80, color: false });
  return (text ?? '').replaceAll(/\s+/g, ' ').replaceAll(`${folder}/`, '');
}

const ETCD = /entrypoint: \[etcd.*/g;
const LISTEN = '--listen-client-urls http://0.0.0.0:2379';
const startEtcd = (lines: string, more = ''): Record<string, string> => ({
  ...composeProject(replace(ETCD, `entrypoint: [/run.sh]\n    volumes: [./run.sh:/run.sh]${more}`)),
  'run.sh': `#!/bin/sh\n${lines}\n`,
});
const writeSample = (change: Change, more: Record<string, string> = {}): string => {
  const names = ['db1.yml', 'db2.yml', 'db3.yml', 'haproxy.cfg'];
  return writeTree({ ...Object.fromEntries(names.map((name) => [name, change(sampleText(name), name)])), ...more });
};

describe.runIf(hasCompose)('a value that only a script knows', () => {
  const START = `etcd ${LISTEN} --advertise-client-urls http://$OWN:2379`;

  it("is asked for as the program's file, which settles it", async () => {
    const folder = writeTree(startEtcd(`if [ -e /a ]; then OWN=dcs; fi\n${START}`));
    const text = await ask(folder);
    expect(text).toContain('--etcd: FILE');
    expect(text).not.toContain('--env-file');
    const urls = 'listen-client-urls: http://0.0.0.0:2379\nadvertise-client-urls: http://dcs:2379\n';
    writeFileSync(join(folder, 'member.yml'), urls);
    writeFileSync(join(folder, 'audit-answers.yaml'), '--etcd: member.yml\n');
    expect(await ask(folder)).toBe('');
  });

  it('is asked for as a variable if Compose passes it on', async () => {
    const folder = writeTree(startEtcd(START, '\n    environment: { OWN: "${ADDRESS}" }'));
    const text = await ask(folder);
    expect(text).toContain('--env-file: FILE');
    expect(text).not.toContain('--etcd');
    writeFileSync(join(folder, 'site.env'), 'ADDRESS=dcs\n');
    writeFileSync(join(folder, 'audit-answers.yaml'), '--env-file: site.env\n');
    expect(await ask(folder)).toBe('');
  });
});

describe.runIf(hasCompose)('an answer that takes a file', () => {
  const script = '#!/bin/sh\nprepare() { cp /node.tpl /etc/node.yml; }\nprepare\nexec patroni /etc/node.yml\n';
  const ofScript = all(
    replace('[patroni, /etc/node.yml]', '[/run.sh]'),
    replace(':/etc/node.yml:ro', ':/node.tpl, ./run.sh:/run.sh'),
  );

  it("says which file it means, and offers the nodes' files", async () => {
    const folder = writeTree({ ...composeProject(ofScript), 'run.sh': script });
    const text = await ask(folder);
    expect(text).toContain('the path of the patroni.yml that a node runs with');
    expect(text).toContain('If the nodes run with the settings of your files, FILE is [left.yml, right.yml]');
    writeFileSync(join(folder, 'audit-answers.yaml'), '--patroni: [left.yml, right.yml]\n');
    expect(await ask(folder)).toBe('');
  });

  it.each(['patroni', 'etcd', 'haproxy'])('refuses a script as the file of %s, and says what to give', async (name) => {
    const folder = writeTree({ ...composeProject(), 'run.sh': script, 'audit-answers.yaml': `--${name}: run.sh\n` });
    await expect(ask(folder)).rejects.toThrow('got a script');
    await expect(ask(folder)).rejects.toHaveProperty('hint', expect.stringContaining('Give the file that the program'));
  });
});

describe.runIf(hasCompose)('etcd in a container', () => {
  it('is asked about if nothing gives it an address', async () => {
    const folder = writeTree(startEtcd('exec etcd', '\n    environment: { ETCD_NODE_NUMBER: 1 }'));
    expect(await ask(folder)).toContain('etcd listens only on localhost');
    writeFileSync(join(folder, 'audit-answers.yaml'), 'etcd-addresses: the assumption is true\n');
    expect(await ask(folder)).toBe('');
  });

  it('lacks a setting at one of its own settings, not at a variable that it ignores', async () => {
    const start = `etcd ${LISTEN} --advertise-client-urls http://dcs:2379`;
    const folder = writeTree(startEtcd(start, '\n    environment: { ETCD_VERSION: v3.5.16 }'));
    const warnings = await warningsOf(await readInput({ paths: [folder] }), OBJECTIVES);
    expect(warnings.find(({ about }) => about === 'etcd-never-compacts')?.cause).toMatchObject({
      path: join(folder, 'run.sh'),
    });
  });
});

describe.runIf(hasCompose)('a template with placeholders such as %%%Name%%%', () => {
  it('is offered for the file that a script makes of it, and can be read', async () => {
    const { 'left.yml': node = '', 'compose.yaml': compose = '' } = composeProject();
    const folder = writeTree({
      'compose.yaml': compose
        .replace('[patroni, /etc/node.yml]', '[/run.sh]')
        .replaceAll(/\[\.\/\w+\.yml:.*/g, '[./template.yml:/template.yml, ./run.sh:/run.sh]'),
      'template.yml': node.replace('name: left', 'name: %%%Name%%%').replaceAll('pg-left', '%%%Host%%%'),
      'run.sh': '#!/bin/sh\nrender /template.yml > /etc/node.yml\nexec patroni /etc/node.yml\n',
    });
    await expect(ask(folder)).rejects.toHaveProperty('hint', expect.stringContaining('template.yml, give'));
    expect(await ask(folder, join(folder, 'template.yml'))).toBe('');

    const copies = Object.entries(composeProject()).flatMap(([name, text]) => {
      if (name === 'compose.yaml') return [];
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    });
    expect((await findSources({ paths: [folder, ...copies] })).unused).toMatchObject([
      { path: join(folder, 'template.yml'), why: 'other files are named for the nodes' },
    ]);
  });
});

it.runIf(hasCompose)('shows no address that was made up for a container', async () => {
  const start = 'OWN=$(hostname -i) envsubst < /node.tpl > /etc/node.yml';
  const change = all(
    replace('[patroni, /etc/node.yml]', '[/run.sh]'),
    replace(':/etc/node.yml:ro', ':/node.tpl, ./run.sh:/run.sh'),
    replace(/connect_address: pg-\w+/g, 'connect_address: ${OWN}'),
  );
  const script = `#!/bin/sh\nexport ${start.replace(' envsubst', '\nenvsubst')}\nexec patroni /etc/node.yml\n`;
  const input = await readInput({ paths: [writeTree({ ...composeProject(change), 'run.sh': script })] });
  const picture = describeCluster(input);
  expect(JSON.stringify(picture)).not.toContain('198.18.');
  expect(picture && formatCluster(picture)).toContain('left on pg-left');
});

it("gives patronictl the file that Patroni's unit names", async () => {
  const unit = '[Service]\nExecStart=/usr/local/bin/patroni /etc/patroni.yml\n';
  const folder = writeSample(all(), { 'patroni.service': unit });
  expect(configPathOf(await readInput({ paths: [folder] }))).toBe('/etc/patroni.yml');
});

it('prints no default-server line that the servers would overrule', async () => {
  const describeFix = async (change: Change): Promise<string[]> =>
    describeChanges(await readInput({ paths: [writeSample(change)] }), [
      { of: 'proxy', port: 'write', option: 'maxconn', value: '90' },
    ]);
  const without = replace(/ maxconn \d+(?=.)/g, '', 'haproxy.cfg');
  expect(await describeFix(without)).toEqual(["`default-server maxconn 90` on HAProxy's port for writes (5000)"]);
  expect(await describeFix(replace(/^ *server .*/gm, '$& maxconn 900'))).toEqual([
    "`maxconn 90` in each `server` line of HAProxy's port for writes (5000)",
  ]);
});

describe('the cause of a slow failover', () => {
  const timers = all(
    replace(/ttl: \d+/g, 'ttl: 30'),
    replace(/loop_wait: \d+/g, 'loop_wait: 10'),
    replace(/retry_timeout: \d+/g, 'retry_timeout: 10'),
  );

  it("names strict mode's wait, at the line that the fix changes", async () => {
    const folder = writeSample(timers);
    const line =
      sampleText('db1.yml')
        .split('\n')
        .findIndex((one) => /^ *loop_wait:/.test(one)) + 1;
    expect(await ask(folder)).toContain(
      `ttl 30 s and 15 s for a standby's rewind in strict mode (loop_wait 10 s) (db1.yml:${line}`,
    );
  });

  it("points to the section where PgBouncer's missing setting belongs", async () => {
    const ini = '[databases]\n* = host=127.0.0.1 port=5000\n\n[pgbouncer]\nlisten_addr = *\n';
    const folder = writeSample(all(timers, replace('strict: true', 'strict: false')), { 'pgbouncer.ini': ini });
    expect(await ask(folder)).toContain('and reload PgBouncer (pgbouncer.ini:4)');
  });
});

it('validate says once, beside its scenarios, what is assumed and which timers Patroni replaces', async () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const folder = writeTree({ 'patroni.yml': sampleText('db1.yml').replace(/ttl: \d+/, 'ttl: 15') });
  await validateCommand({ files: ['leader-kill', 'switchover'], config: [folder] });
  const text = write.mock.calls.map(([one]) => String(one)).join('');
  expect(text.match(/Patroni runs ttl.* as 20 s/g)).toHaveLength(1);
  expect(text).toContain('node2?');
});

describe.runIf(hasCompose)('the summary of a project', () => {
  const summarize = async (tree: Record<string, string>): Promise<string> =>
    (await validateCommand({ files: [], config: [writeTree(tree)] })).stdout;

  it.each([17, 13])("says that Patroni's version is assumed where the files tell only PostgreSQL %i", async (major) => {
    const tree = composeProject(all(replace('${NODE_IMAGE:-own-database}', `postgres:${major}`), drop('bin_dir')));
    expect(await summarize(tree)).toMatch(new RegExp(`Patroni [\\d.]+\\?, PostgreSQL ${major}\n`));
  });

  it("says that PostgreSQL's version is assumed where only Patroni's is known", async () => {
    const answers = { 'audit-answers.yaml': '--running patroni: 4.0.7\n' };
    const text = await summarize({ ...composeProject(drop('bin_dir')), ...answers });
    expect(text).toMatch(/Patroni 4.0.7, PostgreSQL \d+\?\n/);
  });
});
