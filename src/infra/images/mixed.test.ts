import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import type { Engine } from '../docker/engine.js';
import { contentHash, imageNames, tagOf } from './build-context.js';
import { ensurePackages } from './mixed.js';

/** An engine that has the images of single suites. `built`: the names of those that it builds. */
function engineWith(names: readonly string[]) {
  const tagged: string[] = [];
  const built: string[] = [];
  const buildImage = (_context: unknown, { t }: { t: string }) => {
    built.push(t);
    return Promise.resolve(Readable.from([]));
  };
  const getImage = (name: string) => ({
    inspect: () =>
      names.includes(name)
        ? Promise.resolve({})
        : Promise.reject(Object.assign(new Error('none'), { statusCode: 404 })),
    tag: ({ repo, tag }: { repo: string; tag: string }) => {
      tagged.push(`${name} as ${repo}:${tag}`);
      return Promise.resolve();
    },
  });
  return { engine: { docker: { getImage, buildImage } } as unknown as Engine, tagged, built };
}

it('a mixed stack has the image of each program from its own suite, under one tag', async () => {
  const [trixie, bookworm] = (['trixie', 'bookworm'] as const).map((suite) =>
    imageNames(tagOf(contentHash(undefined, suite))),
  );
  const single = [trixie?.haproxy ?? '', bookworm?.etcd ?? ''];
  const { engine, tagged } = engineWith(single);
  const packages = { suite: 'trixie', versions: { etcd: 'bookworm' } } as const;
  const { names, tag } = await ensurePackages(engine, packages, { targets: ['haproxy', 'etcd'] });
  expect(tagged.toSorted()).toEqual([`${single[1] ?? ''} as ${names.etcd}`, `${single[0] ?? ''} as ${names.haproxy}`]);
  expect(names.etcd).toBe(`patroni-chaos/etcd:${tag}`);
  expect(Object.values(trixie ?? {})).not.toContain(names.etcd);
});

it('for a minor upgrade there is a newer image of each node, made first', async () => {
  const usual = imageNames(tagOf(contentHash(undefined, 'trixie')));
  const { engine, built } = engineWith([usual.patroni, usual.haproxy]);
  const packages = { suite: 'trixie', minorUpgrade: true } as const;
  const { names } = await ensurePackages(engine, packages, { targets: ['patroni', 'haproxy'] });
  expect(built).toEqual([`${names.patroni}-newer`, names.patroni]);
});
