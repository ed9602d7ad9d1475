import { basename } from 'node:path';
import { parseBoolean } from '../../../cluster/components/patroni/values.js';
import type { Change, ClusterPart } from '../../../cluster/topology/changes.js';
import { withoutComments } from '../../file-forms.js';
import { parseAssignment } from '../../programs/patroni/postgres-files.js';
import type { LeftFile } from './ledger.js';
import type { Candidate } from './survey.js';

/** The files of PostgreSQL itself. No file says whether a node runs with them, so their risky lines are questions. */

/** The name by which the user says that no node has such a line in force. */
export const POSTGRES_CONF = 'postgresql.conf';

const isOn = (value: string): boolean => parseBoolean(value) === true;
const isNotOn = (value: string): boolean => !isOn(value);

/** The settings that change a commit or a failover, each with what it affects and the values that do. */
const RISKS: Readonly<Record<string, readonly [ClusterPart, (value: string) => boolean]>> = {
  synchronous_commit: ['settings', (value) => !isOn(value) && !/^remote_(write|apply)$/i.test(value)],
  fsync: ['settings', isNotOn],
  full_page_writes: ['rejoin', isNotOn],
  synchronous_standby_names: ['cluster', (value) => value !== ''],
  default_transaction_read_only: ['cluster', (value) => parseBoolean(value) !== false],
  recovery_min_apply_delay: ['promotion', (value) => !/^0\D*$/.test(value)],
};
const RISKY_LINE = new RegExp(String.raw`^[ \t]*(${Object.keys(RISKS).join('|')})\b`, 'im');

/** `name` is that of the file, without an ending such as .j2 or .bak. */
export function isPostgresConf(name: string, text: string): boolean {
  return name.endsWith('.conf') && (/postgresql([.-][\w.-]+)?\.conf$/.test(name) || RISKY_LINE.test(text));
}

/** Whether one of these texts of Patroni makes the file its `custom_conf`, with which it is read. */
export function isCustomConf({ path }: Candidate, texts: readonly string[]): boolean {
  const named = texts.flatMap((text) => [...withoutComments(text).matchAll(/\bcustom_conf["']?: *["']?([^\s"',}]+)/g)]);
  return named.some(([, one = '']) => basename(one) === basename(path));
}

export function leavePostgresConf({ path, text, draft }: Candidate): LeftFile {
  if (draft === 'an example' || draft === 'a backup') return { path, why: draft, doubts: [] };
  // The last line of a name counts.
  const settings = new Map(
    text.split('\n').flatMap((line, index) => {
      const name = RISKY_LINE.exec(line)?.[1]?.toLowerCase();
      return name ? [[name, { value: parseAssignment(line)?.value, at: `${path}:${index + 1}` }] as const] : [];
    }),
  );
  const doubts = [...settings].flatMap(([name, { value, at }]): Change[] => {
    const [affects, isRisky] = RISKS[name] ?? [];
    // Patroni cannot overrule ALTER SYSTEM, so even an empty list of standbys stays in force.
    const replacesStandbys = name === 'synchronous_standby_names' && path.includes('.auto.conf');
    if (value !== undefined && !isRisky?.(value) && !replacesStandbys) return [];
    const was = value === undefined ? name : `${name} = ${value || "''"}`;
    return [{ at, was, why: 'assumed: no node has it in force', kind: 'assumed', affects, name: POSTGRES_CONF }];
  });
  const why = doubts[0] ? 'no file says whether a node runs with it' : 'it changes neither commits nor a failover';
  return { path, why, doubts };
}
