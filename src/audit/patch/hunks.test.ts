import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { diffLines } from 'diff';
import * as fc from 'fast-check';
import { assert, describe, expect, it } from 'vitest';
import { readInput } from '../../deployment/input/input.js';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { above, all, drop, readPort, replace, SECRET, writeCluster, type Change } from '../../rules/testing/sample.js';
import { planAudit } from '../plan/plan.js';
import { writeStatically } from '../testing/static-audit.js';

const FILES = ['db1.yml', 'db2.yml', 'db3.yml', 'haproxy.cfg'];
const TOOLS = ['patch -p1', 'git apply', 'git apply --unidiff-zero'];
const MISTAKES = all(
  drop('failsafe_mode'),
  replace(' on-marked-down shutdown-sessions', ''),
  replace('connect_address: 192.0.2.12:8008', 'connect_address: 127.0.0.1:8008'),
  readPort('option httpchk GET /replica'),
);
const LAYOUTS: Record<string, Change> = {
  plain: all(),
  comments: all(above('ttl', `# It was ${SECRET}.`), above('postgresql:', '# swordfish')),
  crlf: replace('\n', '\r\n'),
  'no last newline': replace(/\n$/g, '', 'db1.yml', 'db2.yml'),
};

async function audit(change: Change) {
  const folder = writeTree({});
  const files = writeCluster(folder, { change });
  const { patch, result } = await writeStatically(await planAudit(await readInput(files), { rtoMs: 45_000 }), files);
  const read = () => FILES.map((file) => readFileSync(join(folder, file), 'utf8'));
  const apply = (tool: string, texts: readonly string[]) => {
    for (const [index, file] of FILES.entries()) writeFileSync(join(folder, file), texts[index] ?? '');
    // In a session of its own, `patch` has no terminal on which to ask.
    const { status } = spawnSync('setsid', ['-w', ...tool.split(' ')], { cwd: folder, input: patch ?? '' });
    return { status, texts: read() };
  };
  return { patch, result, before: read(), apply };
}

const toLines = (text = '') => text.split(/(?<=\n)/);

/** What a user does to a file. Each edit names its lines by their numbers in the audited file. */
const EDITS: Record<string, (lines: string[], at: number, newline: string) => string[]> = {
  comment: (lines, at, newline) => lines.with(at, `# new${newline}${lines[at]}`),
  header: (lines, at, newline) => lines.with(0, `${`# new${newline}`.repeat(at + 1)}${lines[0]}`),
  delete: (lines, at) => lines.with(at, ''),
  change: (lines, at) => lines.with(at, (lines[at] ?? '').replace(/\w(?=\W*$)/, '$&7')),
  indent: (lines) => lines.map((line) => line.replace(/^ +/, '$&$&')),
  copySection: (lines) => {
    const start = lines.findIndex((line) => line.startsWith('listen writes'));
    const copy = lines.slice(start, start + 8).join('');
    return start < 0
      ? lines
      : lines.with(start, `${copy.replace('writes', 'more').replace('5000', '6000')}${lines[start]}`);
  },
};

describe.each(Object.entries(LAYOUTS))('audit.patch of files with the layout "%s"', (_name, layout) => {
  it('applies once with each tool, and shows no secret and no comment', async () => {
    const { patch, before, apply } = await audit(all(MISTAKES, layout));
    expect(patch).toMatch(/^\+ +failsafe_mode: true.*^\+.*shutdown-sessions/ms);
    expect(patch).not.toMatch(new RegExp(`${SECRET}|#`));
    const { texts: patched } = apply('patch -p1', before);
    expect(patched.filter((text, index) => text === before[index])).toEqual([]);
    for (const tool of ['patch -p1', 'git apply --unidiff-zero']) {
      expect(apply(tool, before)).toEqual({ status: 0, texts: patched });
      expect(apply(tool, patched)).toEqual({ status: 1, texts: patched });
    }
  });

  it('puts each line beside its audited neighbours, or nowhere, after any edit', async () => {
    const { before, apply } = await audit(all(MISTAKES, layout));
    const { texts: patched } = apply('patch -p1', before);
    const newline = before[0]?.includes('\r') ? '\r\n' : '\n';
    const edit = fc.record({ kind: fc.constantFrom(...Object.keys(EDITS)), file: fc.nat(3), at: fc.nat(28) });
    const property = fc.property(
      fc.array(edit, { minLength: 1, maxLength: 2 }),
      fc.constantFrom(...TOOLS),
      (edits, tool) => {
        const edited = before.map((text, index) =>
          edits
            .filter(({ file }) => file === index)
            .reduce((lines, { kind, at }) => EDITS[kind]?.(lines, at % lines.length, newline) ?? lines, toLines(text))
            .join(''),
        );
        const { status, texts } = apply(tool, edited);
        for (const [index, text] of texts.entries()) {
          const wanted = listChanges(before[index], patched[index]);
          const made = listChanges(edited[index], text);
          expect(wanted).toEqual(expect.arrayContaining(made));
          if (status === 0) expect(made).toEqual(wanted);
          else if (tool !== 'patch -p1') expect(made).toEqual([]);
        }
        expect(apply(tool, texts).texts).toEqual(texts);
      },
    );
    await fc.assert(property, { seed: 185, numRuns: 60 });
  });
});

/** Each changed run of lines with its place: the section of HAProxy, and the lines on both sides of an insertion. */
function listChanges(before = '', after = ''): string[] {
  const parts = diffLines(before, after);
  return parts.flatMap(({ added, removed, value }, index) => {
    if (!added && !removed) return [];
    const earlier = parts
      .slice(0, index)
      .map((part) => part.value)
      .join('');
    const section = earlier.match(/^listen \w+/gm)?.at(-1);
    const isInsertion = added && !parts[index - 1]?.removed;
    const neighbours = isInsertion ? [toLines(earlier).at(-1), toLines(parts[index + 1]?.value)[0]] : [];
    return JSON.stringify([section, removed, value, ...neighbours]);
  });
}

describe('audit.patch', () => {
  it('still applies after a comment was added at the top, also with plain git apply', async () => {
    const { before, apply } = await audit(drop('failsafe_mode'));
    const comment = (text: string) => `# new\n${text}`;
    const { texts: patched } = apply('patch -p1', before);
    for (const tool of TOOLS)
      expect(apply(tool, before.map(comment))).toEqual({ status: 0, texts: patched.map(comment) });
  });

  it('is refused once the user has set the key by hand', async () => {
    const { before, apply } = await audit(drop('failsafe_mode'));
    const edited = before.map((text) => above('primary_start_timeout', 'failsafe_mode: false')(text, ''));
    for (const tool of TOOLS) expect(apply(tool, edited)).toEqual({ status: 1, texts: edited });
  });

  it('shows no number under a key that could be a secret', async () => {
    const { patch } = await audit(all(drop('failsafe_mode'), above('wal_log_hints', 'pin: 482913')));
    expect(patch).toContain('failsafe_mode');
    expect(patch).not.toContain('482913');
  });

  it('leaves a fix to the runbook if only a comment tells its section', async () => {
    const change = all(replace(' on-marked-down shutdown-sessions', ''), above('default-server', '# swordfish'));
    const { patch, result } = await audit(change);
    assert(result.runbook);
    expect([patch, result.runbook.fixes[0]?.notInPatch]).toEqual([null, expect.stringContaining('secret')]);
  });
});
