import { expect, it } from 'vitest';
import { importsOf } from './imports.js';
import { isExempt, sourceFiles, type SourceFile } from './sources.js';

const WRITER = 'core/output.ts';
const WRITING =
  /^(?:writeFile|appendFile|createWriteStream|copyFile|cp|open|write|writev|link|promises|extract)(?:Sync)?$/;

/** The files that open a file themselves, by what they open. None of them may put a text of its own below `--out`. */
const OTHERS = {
  'only to read it': [
    'cluster/components/patroni/rest.ts',
    'deployment/sources/folder/walk.ts',
    'scenario/file/data-files.ts',
  ],
  'in the state directory': [
    'cli/machine/stack-access.ts',
    'cli/machine/up-tls.ts',
    'cluster/state/drift.ts',
    'cluster/topology/custom-parts.ts',
    'core/secrets/originals.ts',
    'infra/docker/daemon-record.ts',
    'infra/images/build-failure.ts',
    'infra/setup/daemon.ts',
    'run/stack/attach-stack.ts',
    'run/stack/kept-cluster.ts',
    'run/stack/kept-stack.ts',
    'run/stack/stack-lease.ts',
    'scenario/faults/journal.ts',
    'targets/lab/files.ts',
    'targets/lab/kube-lab.ts',
    'targets/lab/lab.ts',
  ],
  'in a temporary folder': [
    'commands/change/checkout.ts',
    'commands/library/vitest/attach-report.ts',
    'deployment/sources/compose/project-copy.ts',
    'infra/setup/throwaway-apt.ts',
    'run/rehearsal/rehearse.ts',
    'run/rehearsal/twin-site.ts',
    'targets/stack/compose.ts',
  ],
  'that is no report': [
    'cli/audit/import.ts',
    'cli/scenarios/samples.ts',
    'cli/standard-streams.ts',
    'commands/library/reaper.ts',
    'infra/setup/compose-plugin.ts',
    'scenario/file/generate-schema.ts',
  ],
  'as a copy of what the writer has written': ['commands/campaign/merge.ts', 'commands/campaign/queue/run-files.ts'],
};

function listWriters(files: readonly SourceFile[]): string[] {
  const writes = (file: SourceFile) =>
    importsOf(file).some(
      ({ of, names, isType }) =>
        !isType &&
        /^(?:(?:node:)?fs(?:\/promises)?|tar-fs)$/.test(of) &&
        (!names?.length || names.some((name) => name === '*' || WRITING.test(name))),
    );
  return files
    .filter((file) => !isExempt(file) && !file.path.startsWith('dev/') && writes(file))
    .map(({ path }) => path);
}

it(`writes every report through ${WRITER}`, () => {
  const allowed = [WRITER, ...Object.values(OTHERS).flat()];
  expect(listWriters(sourceFiles()).toSorted()).toEqual(allowed.toSorted());
});

it.each([
  "import { writeFile } from 'node:fs/promises';",
  "import { existsSync, appendFileSync as add } from 'node:fs';",
  "import fs from 'node:fs';",
  "import * as fs from 'node:fs';",
  "const fs = await import('node:fs');",
])('finds the writer in %s', (text) => {
  expect(listWriters([{ path: 'run/new.ts', text }])).toEqual(['run/new.ts']);
});
