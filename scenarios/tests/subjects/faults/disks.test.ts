import type Docker from 'dockerode';
import { expect, it } from 'vitest';
import { diskOf, keeperOf } from '../../../../src/infra/docker/disk-keeper.js';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { execute } from '../../../../src/infra/docker/exec.js';
import { runHelper } from '../../../../src/infra/docker/helper-container.js';
import { newRunOwner, runLabelOf } from '../../../../src/infra/docker/labels.js';
import { throttle } from '../../../../src/scenario/faults/inject/disk-slow.js';
import { freeze } from '../../../../src/scenario/faults/inject/disk-stall.js';
import { cutPower } from '../../../../src/scenario/faults/inject/power-loss.js';
import { onDisk, type DiskPlace } from '../../../../src/scenario/faults/own-disk.js';
import { withTrialDisk } from '../../../../src/scenario/faults/trial-disk.js';
import { ensureImages } from '../../../../src/infra/images/images.js';
import { startCli } from '../../support/cli.js';
import { leftBy } from '../../support/engine.js';
import { startedUntil } from '../../support/interrupt.js';

const engine = await connectEngine();
const inNode = ({ containerId }: DiskPlace, script: string): Promise<string> =>
  execute(engine.docker, containerId, ['bash', '-ec', script]);
const inKeeper = ({ runId }: DiskPlace, script: string): Promise<string> =>
  execute(engine.docker, keeperOf(runId), ['bash', '-ec', script]);
const containerOf = ({ containerId }: DiskPlace): Docker.Container => engine.docker.getContainer(containerId);

/** The backing files of a run's loop devices. A mounted or frozen file system would keep its device. */
async function loopDevicesOf(runId: string): Promise<string[]> {
  const image = (await ensureImages(engine, { targets: ['tools'] })).names.tools;
  const script = 'cat /sys/block/loop*/loop/backing_file || true';
  const files = await runHelper(engine.docker, { image, runId: runLabelOf(newRunOwner(false)), script });
  return files.split('\n').filter((file) => file.includes(diskOf(runId, '')));
}

it("refuses any file system but the node's own", () =>
  withTrialDisk(engine, async (docker, place) => {
    await expect(freeze(docker, { ...place, node: 'other' })).rejects.toThrow('this run has no disk');
    await expect(freeze(docker, { ...place, node: '../trial' })).rejects.toThrow('expected the name of a disk');

    const mountsTmpfs = '#!/bin/bash\nexec /bin/mount -t tmpfs none "${@: -1}"';
    await inKeeper(place, `echo '${mountsTmpfs}' > /usr/local/bin/mount; chmod +x /usr/local/bin/mount`);
    for (const fault of [freeze, cutPower]) await expect(fault(docker, place)).rejects.toThrow('is not that of');
    await inKeeper(place, 'rm /usr/local/bin/mount');

    await inKeeper(place, 'touch /dev/other; mount --bind /dev/other /disks/*.img');
    for (const fault of [freeze, cutPower, throttle]) {
      await expect(fault(docker, place)).rejects.toThrow('backed by another file');
    }
    await inKeeper(place, 'umount /disks/*.img');
    expect(await inNode(place, 'echo untouched | tee /data/file')).toBe('untouched\n');
  }));

it('a power loss keeps only what was synced, a kill keeps all, and both end a node on a stalled disk', () =>
  withTrialDisk(engine, async (docker, place) => {
    const kill = async (): Promise<unknown> => containerOf(place).stop({ t: 0 });
    const cut = (): Promise<void> => cutPower(docker, place);
    const survivorsOf = async (end: () => Promise<unknown>): Promise<string> => {
      await end();
      await containerOf(place).wait();
      await containerOf(place).start();
      return inNode(place, 'cat /data/*; rm /data/*');
    };
    const write = 'cd /data; echo synced > a; sync a .; echo cached > b';
    await inNode(place, write);
    expect(await survivorsOf(cut)).toBe('synced\n');
    await inNode(place, write);
    expect(await survivorsOf(kill)).toBe('synced\ncached\n');

    for (const end of [kill, cut]) {
      await inNode(place, 'echo before > /data/a');
      await freeze(docker, place);
      await inNode(place, '(echo during > /data/b) &>/dev/null & until grep -q ") D " /proc/$!/stat; do :; done');
      expect(await survivorsOf(end)).toBe('before\n');
    }
  }));

it('writes the limit of cgroup v2, and sees that it has no effect in a mock', () =>
  withTrialDisk(engine, async (docker, place) => {
    const group = `/engine/cgroup/system.slice/docker-${place.containerId}.scope`;
    const device = (await inNode(place, 'mountpoint -d /data')).trim();
    await inKeeper(place, `mount -t tmpfs none /engine/cgroup; mkdir -p ${group}`);
    await expect(throttle(docker, place)).rejects.toThrow('has no io.max');
    await inKeeper(place, `touch ${group}/io.max`);
    await expect(throttle(docker, place, 2)).rejects.toThrow('the limit has no effect');
    expect(await inKeeper(place, `cat ${group}/io.max`)).toBe(`${device} riops=2 wiops=2\n`);
    await onDisk(docker, place, ['end-slow']);
    expect(await inKeeper(place, `cat ${group}/io.max`)).toBe(`${device} riops=max wiops=max\n`);
  }));

it('releases a frozen disk whose keeper was removed by force', async () => {
  let runId = '';
  await withTrialDisk(engine, async (docker, place) => {
    ({ runId } = place);
    await freeze(docker, place);
    await docker.getContainer(keeperOf(runId)).remove({ force: true });
    expect(await loopDevicesOf(runId)).toHaveLength(1);
  });
  expect(await loopDevicesOf(runId)).toEqual([]);
});

it('after kill -9 during a stall, the next start leaves no frozen mount or loop device', async () => {
  const { child } = await startedUntil(/a test write hangs/, ['disk-stall']);
  const runId = (await leftBy(child.pid))[0]?.run ?? '';
  expect(await loopDevicesOf(runId)).toHaveLength(6);
  child.kill('SIGKILL');
  await child;
  const { child: next } = await startedUntil(/bring/i, ['steady']);
  next.kill('SIGINT');
  await next;
  expect(await leftBy(child.pid)).toEqual([]);
  expect(await loopDevicesOf(runId)).toEqual([]);
});

// Beside the stacks of other tests, doctor would leave some trials open at its deadline.
it('doctor tries each disk fault', async () => {
  const { stdout } = await startCli(['doctor', '--json'], { PATRONI_CHAOS_TIMEOUT_FACTOR: '5' });
  const capabilities = { 'disk-stall': 'yes', 'disk-slow': 'yes', 'power-loss': 'yes' };
  expect(JSON.parse(stdout)).toMatchObject({ capabilities });
});
