import { identityOf } from '../../../cluster/components/patroni/deployment/directory.js';
import type { Node } from './clusters.js';
import type { Instance } from './copies.js';
import type { MainFile } from './included.js';

const WORD = /[\w.-]+/g;

/** The files of PgBouncer, for a comparison. An address counts as a host's own only if each file has another. */
export function poolerInstances(files: readonly MainFile[], nodes: readonly Node[]): Instance[] {
  const ofNodes = nodes.flat().flatMap((file) => identityOf(file).own.map((one) => one.replace(/:\d+$/, '')));
  const statements = files.map(({ lines }) => lines.filter(({ text }) => /^\s*[^\s;#]/.test(text)));
  const own = statements.map((lines) => {
    const text = lines.map((line) => line.text).join('\n');
    const listens = /^\s*listen_addr\s*=(.*)/m.exec(text)?.[1]?.match(WORD) ?? [];
    const targets = [...text.matchAll(/\bhost\s*=\s*([\w.-]+)/g)].map(([, host = '']) => host);
    return listens.find((one) => !/^(0\.|127\.|localhost$)/.test(one)) ?? targets.find((one) => ofNodes.includes(one));
  });
  const areDistinct = new Set(own).size === own.length;
  return files.map(({ file }, index) => {
    const gist = (text: string): string =>
      text.replaceAll(WORD, (word) => (areDistinct && word === own[index] ? '<own>' : word)).replaceAll(/\s/g, '');
    return { files: [file], lines: (statements[index] ?? []).map((line) => ({ ...line, text: gist(line.text) })) };
  });
}
