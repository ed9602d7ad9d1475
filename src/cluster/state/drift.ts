import { mkdir, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { firstLine, messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import type { Remote } from '../../infra/remote/remote.js';
import { isTruthy, type Mapping } from '../components/patroni/values.js';
import { buildDriftCommand } from './drift-script.js';
import { differingKeys } from './kind.js';
import type { Drift, StateReading } from './reading.js';
import { describeFailure } from '../../core/command-failure.js';

const [text, mapping] = [z.string().nullable(), z.record(z.string(), z.unknown())];
const answerSchema = z.object({
  changes: z.array(z.object({ file: z.string(), name: text, now: text, next: text })),
  edited: z.array(z.object({ file: z.string(), mayBeLoaded: z.boolean() })),
  files: z.array(z.object({ file: z.string(), isWritten: z.boolean(), modifiedMs: z.number(), hex: z.string() })),
  lines: z.record(z.string(), z.array(z.string())),
  tags: mapping,
  dynamic: mapping,
  onDivergence: mapping,
});

/** What the script prints on a node. It holds secrets. */
export type DriftAnswer = z.infer<typeof answerSchema>;
type NodeFile = DriftAnswer['files'][number];

/** Runs the comparison on a member. Returns the reason where it gets no answer. */
export async function askForDrift(
  remote: Pick<Remote, 'exec'>,
  scope: string,
  member: string,
): Promise<DriftAnswer | string> {
  const result = await remote
    .exec(buildDriftCommand(scope, member, 'json'), { timeoutMs: 2 * timeout('answer') })
    .catch((error: unknown) => firstLine(messageOf(error)));
  if (typeof result === 'string') return result;
  if (result.exitCode !== 0) return describeFailure(result);
  try {
    return answerSchema.parse(JSON.parse(result.stdout));
  } catch {
    // The parser's message would quote the answer.
    return 'its answer was not understood';
  }
}

/** Adds the members' answers to a reading, and copies each file that can be lost to a folder below `copies`. */
export async function addDrift(
  state: StateReading,
  answers: ReadonlyMap<string, DriftAnswer | string>,
  copies: string,
): Promise<StateReading> {
  const allFiles = [...answers.values()].flatMap((one) => (typeof one === 'string' ? [] : one.files));
  const drifts = new Map<string, Drift>();
  const unread = [...state.unread];
  for (const [member, answer] of answers) {
    try {
      if (typeof answer === 'string') throw new Error(answer);
      const { changes, edited, files, tags, dynamic, onDivergence } = answer;
      if (state.dcs && !isDeepStrictEqual(spellSettings(dynamic), spellSettings(state.dcs.config)))
        throw new Error('its patroni.dynamic.json differs from the DCS');
      const unshared = files.filter((one) => !one.isWritten && allFiles.some((other) => isVariant(one, other)));
      const overwritten = files.filter(({ file }) => changes.some((one) => one.file === file));
      for (const file of [...overwritten, ...unshared]) await keepCopy(file, join(copies, encodeURIComponent(member)));
      const listed = state.dcs?.members.find(({ name }) => name === member)?.tags ?? tags;
      drifts.set(member, {
        changes: changes.map((one) => ({ ...one, file: posix.basename(one.file) })),
        lines: Object.fromEntries(Object.entries(answer.lines).map(([file, own]) => [posix.basename(file), own])),
        edited,
        tags: edited.length > 0 ? differingKeys(dropUnset(tags), dropUnset(listed)) : [],
        unshared: unshared.map(({ file }) => posix.basename(file)),
        copies,
        onDivergence,
      });
    } catch (error) {
      unread.push({ part: 'drift', member, reason: messageOf(error) });
    }
  }
  return { ...state, unread, members: state.members.map((one) => ({ ...one, drift: drifts.get(one.name) })) };
}

/** Patroni compares values as text, so its cache may keep 100 where the DCS has "100". */
function spellSettings({ postgresql }: Mapping): unknown {
  return JSON.parse(JSON.stringify(postgresql ?? {}), (_key, value: unknown) =>
    typeof value === 'number' ? String(value) : value,
  );
}

/** Patroni leaves most false tags out of the DCS. */
function dropUnset(tags: Mapping): Mapping {
  return Object.fromEntries(Object.entries(tags).filter(([, value]) => value === 0 || isTruthy(value)));
}

/** Whether two members' files of one name differ in more than comments and spaces. */
function isVariant(a: NodeFile, b: NodeFile): boolean {
  const strip = ({ hex }: NodeFile): string =>
    Buffer.from(hex, 'hex')
      .toString('latin1')
      .replaceAll(/^[ \t]*#.*/gm, '')
      .replaceAll(/\s+/g, ' ')
      .trim();
  return posix.basename(a.file) === posix.basename(b.file) && strip(a) !== strip(b);
}

/** The name has the file's time, so a later version never replaces an earlier one. */
async function keepCopy({ file, modifiedMs, hex }: NodeFile, folder: string): Promise<void> {
  const name = `${posix.basename(file)}.${new Date(modifiedMs).toISOString().replaceAll(/[-:]/g, '')}`;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFile(join(folder, name), Buffer.from(hex, 'hex'), { mode: 0o600 });
}
