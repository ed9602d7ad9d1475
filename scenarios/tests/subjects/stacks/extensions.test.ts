import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ask } from '../../../../src/run/data/database.js';
import { loadData, primaryOf } from '../../../../src/run/data/load-data.js';
import { targetsOf } from '../../../../src/run/load/targets.js';
import { scenarioFrom } from '../../../../src/scenario/file/load.js';
import { provideImages } from '../../../../src/infra/setup/stack-images.js';
import { bringUp, removeStack } from '../../../../src/targets/stack/stack.js';
import { imageNeeds, resolveStack } from '../../../../src/cluster/topology/resolve-stack.js';

/** With Latin-1 in comments, and a collation by the name that macOS has for it. */
const SHOP = `/* Größen */ CREATE SCHEMA partman;
CREATE EXTENSION pg_partman SCHEMA partman; CREATE EXTENSION vector; CREATE EXTENSION pg_cron;
CREATE COLLATION swedish (provider = libc, locale = 'sv_SE.UTF-8');
CREATE TABLE shops (
  name text COLLATE pg_catalog."de_DE.UTF-8", -- für die Anzeige
  opened date NOT NULL, taste vector(2)
) PARTITION BY RANGE (opened);
SELECT partman.create_parent('public.shops', 'opened', p_interval := '1 month');
INSERT INTO shops VALUES ('Zoo', now(), '[0,1]'), (U&'\\00C4pfel', now(), '[1,0]');
CREATE INDEX ON shops USING hnsw (taste vector_l2_ops);`;

/** No reading of it can tell which extension it creates. */
const GEOMETRY = `CREATE SCHEMA geo; DO $$BEGIN EXECUTE 'CREATE EXTENSION ' || 'postgis SCHEMA geo'; END$$;`;

const CHECKS = `SELECT min(name) AS german, min(name COLLATE swedish) AS swedish,
  max(taste <-> '[0,1]')::numeric(3, 2)::text AS vector,
  geo.ST_Distance('POINT(0 0)'::geo.geometry, 'POINT(3 4)') AS postgis,
  (SELECT parent_table FROM partman.part_config) AS partman,
  (SELECT count(*)::int FROM pg_collation WHERE collname = 'fr_FR.UTF-8') AS french,
  current_setting('shared_preload_libraries') AS preloaded FROM shops`;

function file(name: string, sql: string): string {
  const path = join(mkdtempSync(join(tmpdir(), 'extensions-')), name);
  writeFileSync(path, sql, 'latin1');
  return path;
}

it('installs on every node what a dump needs and what the stack names', { timeout: 1_200_000 }, async ({ signal }) => {
  const data = [file('shop.sql', SHOP), file('geo.sql', GEOMETRY)];
  const { scenario } = await scenarioFrom({
    name: 'extensions',
    title: 'extensions',
    stack: { topology: 'minimal', data, extensions: ['PostGIS'], locales: ['fr_FR.UTF-8'] },
    expect: { leader: 'any', writeOutage: 'any' },
  });
  const stack = await resolveStack(scenario.stack);
  const engine = await connectEngine();
  const images = await provideImages(engine, imageNeeds([stack]), { signal });
  const { cluster } = await bringUp({ ...stack, engine, images, keep: false, seed: 1, signal });
  try {
    const { direct } = targetsOf(cluster);
    const { docker } = engine;
    const context = { docker, cluster, direct, settings: stack.settings, used: false, signal, onProgress: () => {} };
    await loadData(scenario.stack, context);
    const leader = await primaryOf(context);
    const [, replica] = Object.entries(direct).find(([node]) => node !== leader) ?? [];
    expect(await ask(replica, CHECKS, signal)).toEqual([
      {
        german: 'Äpfel',
        swedish: 'Zoo',
        vector: '1.41',
        postgis: 5,
        partman: 'public.shops',
        french: 1,
        preloaded: 'pg_cron',
      },
    ]);
    const unknown = loadData({ data: [file('new.sql', 'SELECT gamma(3);')] }, context);
    await expect(unknown).rejects.toThrow(/new.sql:1: ERROR: {2}function gamma.*use --suite forky/s);
  } finally {
    await removeStack(engine, cluster.runId);
  }
});
