import { findInstances, type HaproxyDeployment, type HaproxyInstance } from '../../deployment/programs/haproxy/load.js';
import { printInstance } from '../../deployment/programs/haproxy/translate.js';
import type { Edit, Setting } from '../../cluster/source/edit.js';
import { bothFixes, type Fix } from '../../deployment/fix.js';
import { haproxySettings } from '../../cluster/topology/custom-haproxy.js';
import { PROBLEMS } from '../registry.js';
import { bySeverity, mergeDeadRoutes, type Warning } from '../rule.js';
import type { Input, Stack } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';

/** Only the walk of a write reads these lines, and it sees all proxies at once. */
const OF_HOST = /^(bind|node|description|localpeer|log\S*|stats)$/;

type Judge = (stack: Stack, proxy: HaproxyInstance | undefined) => Promise<Warning[]>;

/**
 * Applies the rules once for each distinct configuration of HAProxy, with its ports and timers. A mistake that several
 * have gives one warning, whose fix edits each of them.
 */
export async function judgeEachProxy(
  input: Input,
  stack: Stack,
  haproxy: HaproxyDeployment,
  judge: Judge,
): Promise<Warning[]> {
  const all = findInstances(haproxy);
  const groups = groupBy(all, ({ config: { file } }) => [
    [file.write.port, file.read.port],
    file.sections.map(({ name, lines }) => [
      name,
      lines.map(({ words }) => words).filter(([first = '']) => !OF_HOST.test(first)),
    ]),
  ]);
  if (groups.length < 2) return judge(stack, all[0]);
  const found = [];
  for (const group of groups) {
    const text = printInstance(group[0]);
    const warnings = await judge(
      { ...stack, haproxy: text, settings: { ...stack.settings, ...haproxySettings(text) } },
      group[0],
    );
    const hosts = group.map(({ host }) => host.value);
    // The load measures only the first proxy.
    const own = group === groups[0] ? warnings : warnings.map((warning) => ({ ...warning, isEstimate: undefined }));
    for (const same of groupBy(own, ({ about, of, title }) => [about, of, title]))
      found.push(...same.map((warning, index) => ({ index, warning: limitToHosts(warning, hosts) })));
  }
  return groupBy(found, ({ index, warning: { about, of, title } }) => [about, of, title, index])
    .map((same) =>
      mergeWarnings(
        input,
        same.map(({ warning }) => warning),
        all.length,
      ),
    )
    .toSorted((a, b) => rankRule(a) - rankRule(b));
}

function rankRule({ about }: Warning): number {
  return PROBLEMS.findIndex(({ name }) => name === about);
}

function groupBy<Item>(items: readonly Item[], getKey: (item: Item) => unknown): [Item, ...Item[]][] {
  const groups = new Map<string, [Item, ...Item[]]>();
  for (const item of items) {
    const key = JSON.stringify(getKey(item));
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return [...groups.values()];
}

function limitToHosts(warning: Warning, hosts: readonly string[]): Warning {
  const limit = <T extends Setting | Edit>(one: T): T => (one.of === 'proxy' ? { ...one, hosts } : one);
  const { cause, fix } = warning;
  return { ...warning, cause: cause && limit(cause), fix: fix && { ...fix, edits: fix.edits.map(limit) } };
}

/** The worst proxy decides the warning, and the edits outside HAProxy. */
function mergeWarnings(input: Input, warnings: readonly Warning[], proxyCount: number): Warning {
  const weigh = ({ isGuess, rulesOut }: Warning): number => (isGuess ? 0 : rulesOut ? 2 : 1);
  const [worst, ...rest] = warnings.toSorted(
    (a, b) => weigh(b) - weigh(a) || bySeverity(a, b) || (b.outageMs ?? 0) - (a.outageMs ?? 0),
  ) as [Warning, ...Warning[]];
  const others = rest.filter(({ isGuess }) => !isGuess || worst.isGuess);
  const locate = ({ cause, fix }: Warning): string | null => {
    const blamed = cause ?? fix?.edits[0];
    return blamed ? placeOf(input, blamed) : null;
  };
  const further = others
    .filter((one) => ![null, locate(worst)].includes(locate(one)))
    .map((one) => (one.text === worst.text ? `likewise at ${locate(one)}` : `at ${locate(one)}, ${one.text}`));
  const fixes = others.flatMap(({ fix }) =>
    fix ? { ...fix, edits: fix.edits.filter(({ of }) => of === 'proxy' || of === 'hand') } : [],
  );
  const fix = worst.fix && fixes.filter(({ edits }) => edits.length > 0).reduce<Fix>(bothFixes, worst.fix);
  return {
    ...worst,
    text: [worst.text, ...further].join('; '),
    deadRoutes: mergeDeadRoutes([worst, ...others]),
    fix: fix && { ...fix, edits: mergeEdits(fix.edits, proxyCount) },
  };
}

function mergeEdits(edits: readonly Edit[], proxyCount: number): Edit[] {
  return groupBy(edits, (edit) => ({ ...edit, hosts: undefined })).map((same) => {
    const hosts = same.flatMap((edit) => (edit.of === 'proxy' && edit.hosts) || []);
    return same[0].of === 'proxy'
      ? { ...same[0], hosts: hosts.length < proxyCount ? hosts.toSorted() : undefined }
      : same[0];
  });
}
