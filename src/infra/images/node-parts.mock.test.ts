import { expect, it, vi } from 'vitest';
import { parseOrigin } from '../../cluster/topology/origins.js';
import type { Packages } from '../../core/packages.js';
import type { Engine } from '../docker/engine.js';
import { runHelper } from '../docker/helper-container.js';
import { listPatroniParts, listPostgresqlParts } from './node-parts.js';

vi.mock('../docker/helper-container.js', () => ({ runHelper: vi.fn() }));
vi.mock('./images.js', () => ({
  ensureImages: (_engine: Engine, { suite }: Packages) => Promise.resolve({ names: { patroni: suite } }),
}));
vi.mock('./releases.js', () => ({
  fetchRelease: (_engine: Engine, _program: string, release: string) => Promise.resolve(`fetched-${release}`),
}));

const describePostgresql = (release: string) => `postgres (PostgreSQL) ${release} (Debian ${release}-1)\n`;

it.each([
  ['trixie', 'patroni', '4.1.5', 'patroni 4.1.5\n', ['forky']],
  ['trixie', 'patroni', '4.1.5', 'patroni 4.1.6\n', ['fetched-4.1.5']],
  ['trixie', 'patroni', '4.1', 'patroni 4.1.6\n', ['forky']],
  ['trixie', 'patroni', '4.1', 'patroni 4.10.0\n', ['fetched-4.1']],
  ['trixie', 'patroni', 'forky', 'patroni 4.2.0\n', ['forky']],
  ['trixie', 'postgresql', '18', describePostgresql('18.6'), []],
  ['trixie', 'postgresql', '18', describePostgresql('19.0'), ['fetched-18']],
  ['forky', 'postgresql', '19', describePostgresql('19.0'), []],
  ['forky', 'postgresql', '19', describePostgresql('18.6'), ['fetched-19']],
  ['trixie', 'postgresql', '17.1', describePostgresql('17.12'), ['fetched-17.1']],
] as const)('on %s, with %s=%s and an image that answers %j, a node copies from %j', async (...row) => {
  const [suite, program, written, answer, sources] = row;
  vi.mocked(runHelper).mockResolvedValue(answer);
  const packages = { suite, versions: { [program]: parseOrigin(program, written) } };
  const build = { engine: {} as Engine, packages, options: {} };
  const parts = program === 'patroni' ? await listPatroniParts(build, null) : await listPostgresqlParts(build);
  expect(parts.flatMap(({ lines }) => lines.join(' ').match(/(?<=--from=)\S+/g) ?? [])).toEqual(sources);
});
