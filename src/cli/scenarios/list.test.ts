import { describe, expect, it, onTestFinished } from 'vitest';
import { listCommand as list } from './list.js';
import type { ListedTopology } from './list-details.js';
import { readHeadings } from '../../scenario/file/headings.js';
import { loadScenarios, scenarioFiles } from '../../scenario/file/find.js';

describe('list', () => {
  it('reads the same headings as the whole files have', async () => {
    const whole = (await loadScenarios()).map(({ scenario: { name, title, tags }, file }) => ({
      name,
      title,
      tags,
      file,
    }));
    expect(readHeadings()).toEqual(whole);
  });

  it('begins with the core faults, and has one line with the whole title for each', async () => {
    const { exitCode, stdout } = await list();
    expect(exitCode).toBe(0);
    expect(stdout.match(/(?<=^ {2})\S+/gm)?.slice(0, 5)).toEqual([
      ...['etcd-quorum-loss', 'leader-network-loss', 'leader-stop', 'patroni-kill'],
      'leader-kill',
    ]);
    expect(stdout).toMatch(/^The four core faults .*\n( {2}.+\n){4}\n/);
    const names = [...scenarioFiles().keys()].map((name) => name.replace(/.*\//, ''));
    const [titles = ''] = stdout.split('\nThe same failure in ');
    expect(titles.match(/(?<=^ {2})\S+(?= {2})/gm)?.toSorted()).toEqual(names.toSorted());
    expect(stdout).not.toMatch(/\u001B| \n|…/);
  });

  it('fits one screen of a terminal, unless it is asked for all', async () => {
    const { isTTY, columns } = process.stdout;
    onTestFinished(() => void Object.assign(process.stdout, { isTTY, columns }));
    Object.assign(process.stdout, { isTTY: true, columns: 80 });
    const [overview, all] = [(await list()).stdout, (await list({ all: true })).stdout];
    expect(overview.split('\n').length).toBeLessThan(30);
    expect(overview).toContain('list --all');
    expect(all).toContain('zookeeper-leader-kill');
    expect(overview + all).not.toMatch(/.{81}/);
  });

  it('filters by words of the name, the title or the tags, and by a tag', async () => {
    const { stdout } = await list({ words: ['Kill', 'dies', 'failover'], tag: 'zookeeper' });
    expect(stdout).toMatch(/^ {2}zookeeper-leader-kill +The leader dies in a cluster on ZooKeeper\n$/);
  });

  it.each([
    [{ tag: 'synk' }, 'did you mean sync?'],
    [{ words: ['host-dies'] }, 'did you mean leader-kill?'],
  ])('has a suggestion where %j matches nothing', async (options, suggestion) => {
    await expect(list(options)).rejects.toThrow(suggestion);
  });

  it('gives the same as one JSON document', async () => {
    const { exitCode, stdout } = await list({ json: true });
    const scenarios = JSON.parse(stdout) as { name: string }[];
    expect(exitCode).toBe(0);
    expect(scenarios.find(({ name }) => name === 'leader-kill')).toMatchObject({
      title: 'The leader dies',
      tags: ['leader', 'failover', 'acceptance', 'application'],
      reference: "Patroni's docs/replication_modes.rst",
      act: expect.stringMatching(/^Nothing while it fails over\./) as string,
      stack: { topology: 'haproxy', profile: 'fast' },
    });
  });

  it('shows each topology with its services, its routes and the scenarios that run on it', async () => {
    const { stdout } = await list({ topologies: true });
    const [, minimal = ''] = /^TOPOLOGY minimal: (.*?)\n(?:\n|$)/ms.exec(stdout) ?? [];
    expect(minimal.replaceAll('\n    ', ' ').split('\n')).toEqual([
      '1 × etcd, 2 × Patroni/PostgreSQL, no proxy',
      '  services: etcd1, patroni1, patroni2',
      '  routes: libpq',
      expect.stringMatching(/^ {2}scenarios \(\d+\): .*minimal-leader-stop/),
    ]);
    expect(stdout).not.toMatch(/.{81}/);
  });

  it('counts a scenario where its routes are, and gives the topologies as JSON', async () => {
    const { stdout } = await list({ json: true, topologies: true });
    const topologies = JSON.parse(stdout) as ListedTopology[];
    const names = topologies.flatMap(({ scenarios }) => scenarios);
    expect(new Set(names).size).toBe(names.length);
    expect(names).toHaveLength((JSON.parse((await list({ json: true })).stdout) as unknown[]).length);
    expect(topologies.find(({ name }) => name === 'zookeeper')?.routes).toEqual([
      { name: 'haproxy', router: 'haproxy' },
    ]);
  });
});
