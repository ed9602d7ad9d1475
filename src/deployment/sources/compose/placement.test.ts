import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../../core/paths.js';
import { findProgram } from '../../../core/programs.js';
import { withTemporaryFolder } from '../../../core/temporary-folder.js';
import { writeFile } from 'node:fs/promises';
import { readInput } from '../../input/input.js';

const SETUP = join(packageRoot(), 'scenarios/tests/ordinary/setups/swarm-placement');
const PAIRS = [1, 2, 3].map((n) => [`patroni${n}`, `dcs${n}`]);

function readStack(constraints: string) {
  return withTemporaryFolder(async (folder) => {
    for (const name of ['compose.yml', 'patroni.yml']) {
      const text = readFileSync(join(SETUP, name), 'utf8');
      await writeFile(join(folder, name), text.replaceAll(/node\.hostname == machine-(.)/g, constraints));
    }
    return (await readInput({ paths: [folder] })).stack;
  });
}

describe.skipIf(!findProgram('docker'))('deploy.placement', () => {
  it.each([
    ['node.hostname==box-$1', PAIRS],
    ['node.id == $1', PAIRS],
    ['"node.hostname == $${HOST_$1}"', PAIRS],
    ['node.labels.role == db, node.labels.slot == $1', PAIRS],
    ['node.hostname == box', [[...PAIRS.map(([node]) => node), ...PAIRS.map(([, member]) => member)]]],
    ['node.labels.role == db', undefined],
    ['node.role == worker', undefined],
    ['node.hostname != box-$1', undefined],
  ])('with %s says which containers fail together, and gives none the network of another', async (written, shared) => {
    const { layout, changes } = await readStack(written);
    expect(layout?.sharedMachines).toEqual(shared);
    expect(layout?.sharedHosts).toBeUndefined();
    expect(changes?.some(({ was }) => was === 'hosts of the DCS')).toBe(shared === undefined);
  });
});
