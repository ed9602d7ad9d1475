import { KIND_NAMES, type FileKind, type FileList, type TakenFile } from '../../deployment/sources/folder/file-list.js';
import type { Block, Row, Text } from '../../verdict/report/document/model.js';
import { plural } from '../../core/units.js';
import { formatList } from '../../core/words.js';
import type { AuditResult } from '../result.js';

/** The line below a headline names at most this many files, and counts more. */
const MOST_NAMED = { taken: 6, left: 2 };
/** They only add to the files of a program. */
const SUPPLEMENTS: readonly FileKind[] = ['showConfig', 'envFile'];

/** The files that were judged, and a sentence on those that were not. */
export function describeFiles({ subject, files }: Pick<AuditResult, 'subject' | 'files'>): {
  taken: string;
  left?: string;
} {
  if (!files) return { taken: subject };
  const { taken, left, otherDcs } = files;
  const missing = programsNotGiven(files);
  const unjudged = [
    left.length > MOST_NAMED.left
      ? `${left.length} files that the report lists`
      : formatList(left.map(({ path }) => path)),
    otherDcs && `the DCS (${otherDcs})`,
    missing && `${missing}, of which no file was given`,
  ].filter(Boolean);
  const kinds = formatList(taken.map(({ kind }) => nameOfKind(kind)));
  return {
    taken: taken.length > MOST_NAMED.taken ? `${taken.length} of ${kinds}` : formatList(taken.map(({ path }) => path)),
    ...(unjudged.length > 0 && { left: `Not judged: ${unjudged.join('; ')}` }),
  };
}

/** The files that were judged by their kinds, and the others by their reasons. */
export function filesSection({ files }: AuditResult): Block {
  if (!files) return false;
  const { taken, left, others, otherDcs } = files;
  const missing = programsNotGiven(files);
  const rows = [...Map.groupBy(taken, ({ kind }) => kind)].map(([kind, same]): Row => [
    nameOfKind(kind),
    { text: listPaths(same) },
  ]);
  const list = [
    ...[...Map.groupBy(left, ({ why }) => why)].map(([why, same]) => ({ text: [listPaths(same), `: ${why}`] })),
    ...(others > 0 ? [`${plural(others, 'file')} of no known kind`] : []),
    ...(otherDcs ? [`The DCS (${otherDcs}): only etcd's files are read`] : []),
    ...(missing ? [`${missing}: no file was given`] : []),
  ];
  return {
    id: 'files',
    title: 'The files that were judged',
    blocks: [{ rows }, { title: 'Not judged', blocks: { list } }],
  };
}

function listPaths(files: readonly { path: string }[]): Text {
  return files.map(({ path }, index) => [index > 0 ? ', ' : '', { text: path, style: 'code' }]);
}

function nameOfKind(kind: TakenFile['kind']): string {
  return kind === 'stack' ? 'a stack' : KIND_NAMES[kind];
}

function programsNotGiven({ kindsNotGiven }: FileList): string {
  return formatList(kindsNotGiven.filter((kind) => !SUPPLEMENTS.includes(kind)).map(nameOfKind));
}
