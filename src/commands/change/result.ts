import type { VersionStamp } from '../../core/harness-version.js';
import type { Finding } from '../../scenario/file/configuration-record.js';
import { foldVerdicts } from '../../verdict/checks/fold.js';
import type { Verdict } from '../../verdict/checks/result.js';
import type { ComparedFailure } from './compare.js';
import type { ChangeDelta } from './delta.js';
import { formatList } from '../../core/words.js';

/** All that is known of a change before its first run. */
export interface ChangeFacts extends ChangeDelta {
  against: string;
  /** The commit that was compared, if the revision has gone on since. */
  mergeBase?: string | undefined;
  /** The paths of `--config`. */
  config: readonly string[];
  scenarios: readonly string[];
  /** The command that repeats it. */
  command: string;
  /** By the name of a scenario that shows one of the risks: the same question about that failure. */
  commands: Readonly<Record<string, string>>;
  /** The file in which the user accepts a risk. */
  answersFile: string;
  /** The files of which the base has no version. */
  unversioned: readonly string[];
  /** Why the base has no runs. The limits and the new risks alone decide then. */
  whyNoBase?: string | undefined;
}

/** What `run --against` has found, as change.json has it. */
export interface ChangeResult extends VersionStamp, ChangeFacts {
  schemaVersion: 1;
  kind: 'change';
  verdict: Verdict;
  startedAt: string;
  /** Both sides have the same prepared runs, so nothing has run. */
  isUntouched: boolean;
  failures: readonly JudgedFailure[];
  /** The selected scenarios that have not run. */
  unrun: readonly string[];
  /** The error that has ended the runs. */
  error?: string | undefined;
}

export interface JudgedFailure extends Omit<ComparedFailure, 'needsRepeat'> {
  /** The absolute directories of the runs that count. change.json has them relative to its own. */
  run: string;
  runOfBase?: string | undefined;
  /** The command ended before the run of the base did. */
  isCutShort?: boolean;
  /** Why the base has no figure for this failure. */
  whyNoBase?: string | undefined;
}

/** The new risks of lost writes, of a second primary or of no failover. Each fails the change until it is accepted. */
export function listSevereRisks({ newRisks }: ChangeDelta): Finding[] {
  return newRisks.filter(({ isSevere }) => isSevere);
}

export function judgeChange(change: ChangeDelta & Pick<ChangeResult, 'failures' | 'unrun' | 'error'>): Verdict {
  return foldVerdicts([
    ...change.failures.map(({ verdict }) => verdict),
    ...listSevereRisks(change).map(({ isAccepted }) => (isAccepted ? 'pass' : 'fail')),
    change.unrun.length > 0 ? 'inconclusive' : 'pass',
    change.error === undefined ? 'pass' : 'error',
  ]);
}

const MOST_NAMED = 3;

export function describeUnversioned(files: readonly string[], against: string): string {
  const more = files.length - MOST_NAMED;
  const named = more > 1 ? [...files.slice(0, MOST_NAMED), `${more} more files`] : files;
  return `${formatList(named)} ${files.length === 1 ? 'has' : 'have'} no version on ${against}.`;
}
