import { valuesOf, type ConfigLine, type ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import { boundPorts } from '../../../cluster/components/haproxy/listeners.js';
import { splitAddress } from '../../../cluster/components/haproxy/servers.js';

/** Makes one section for each port of a frontend that chooses its backend by `dst_port`: a run knows one port of each. */
export function splitByPort(front: ConfigSection): ConfigSection[] {
  const rules = rulesByPort(front);
  const tests = new Map(rules.map((rule) => [rule, portTest(conditionOf(rule, front))]));
  if (front.kind !== 'frontend' || rules.length === 0 || [...tests.values()].includes(undefined)) return [front];
  return [...new Set(boundPorts(front))].map((port) => {
    const lines = front.lines.flatMap((line): ConfigLine[] => {
      const [keyword = '', value = ''] = line.words;
      if (tests.has(line)) return tests.get(line)?.(port) ? [{ ...line, words: [keyword, value] }] : [];
      if (keyword !== 'bind') return [line];
      const address = value.split(',').find((one) => splitAddress(one).port === port);
      return address === undefined ? [] : [{ ...line, words: line.words.with(1, address) }];
    });
    return { ...front, name: `${front.name}_${port}`, lines };
  });
}

/** The `use_backend` lines that tell a section's ports apart. */
export function rulesByPort(front: ConfigSection): ConfigLine[] {
  if (new Set(boundPorts(front)).size < 2) return [];
  return front.lines.filter((line) => line.words[0] === 'use_backend' && /\bdst_port /.test(conditionOf(line, front)));
}

/** With the tests of ACLs in the place of their names. */
function conditionOf({ words }: ConfigLine, front: ConfigSection): string {
  return words
    .slice(2)
    .join(' ')
    .replaceAll(/[\w.:-]+/g, (name) => {
      const tests = valuesOf([front], 'acl', name).flat();
      return tests.length > 0 ? `{ ${tests.join(' ')} }` : name;
    });
}

function portTest(condition: string): ((port: number) => boolean) | undefined {
  const [, keyword, not, ports] = /^(if|unless) (! ?)?\{ ((?:dst_port (?:eq )?(?:\d+ )+)+)\}$/.exec(condition) ?? [];
  const isWanted = (keyword === 'if') === !not;
  return ports === undefined ? undefined : (port) => ports.includes(` ${port} `) === isWanted;
}
