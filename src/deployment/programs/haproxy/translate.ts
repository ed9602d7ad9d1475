import type { Setting } from '../../../cluster/source/edit.js';
import type { TwinPart } from '../../program-kind.js';
import type { Findings } from '../../../cluster/source/section.js';
import { haproxySettings } from '../../../cluster/topology/custom-haproxy.js';
import type { Program } from '../../../cluster/topology/programs/program.js';
import { haproxyTimeMs } from '../../../cluster/components/settings-table.js';
import { rewriteHaproxy } from './file.js';
import { findInstances, type HaproxyDeployment, type HaproxyInstance } from './load.js';

/** @throws UsageError `IMPORT_HAPROXY` for a placeholder whose value the twin needs. */
export function translateHaproxy(haproxy: HaproxyDeployment, findings?: Findings): TwinPart {
  const readable = findInstances(haproxy);
  for (const {
    config: { placed },
  } of readable)
    if (placed) findings?.changes.push(...rewriteHaproxy(placed).changes);
  const texts = new Map(readable.map((one) => [one, printInstance(one)]));
  const main = findSlowest([...texts.values()]);
  const programs = haproxy.instances.map((one): Program => {
    const file = texts.get(one) ?? main;
    return { program: 'haproxy', host: one.host.value, ...(file !== main && { file }) };
  });
  return { programs, settings: haproxy.settings ?? {}, ...(main !== undefined && { haproxy: main }) };
}

/** Returns the file that an instance has in the twin. */
export function printInstance({ config: { placed }, launch }: HaproxyInstance): string {
  return placed ? rewriteHaproxy(placed).text : (launch.files[0]?.text ?? '');
}

/** Returns the user's line for a line of that file. */
export function locateTwinLine({ config: { placed, locate } }: HaproxyInstance, line: number): Setting {
  return locate(placed ? (rewriteHaproxy(placed).lineNumbers[line - 1] ?? 1) : line);
}

/** A run takes its bounds from the stack's `haproxy`, so that is the file whose checks need longest for a failover. */
function findSlowest(texts: readonly string[]): string | undefined {
  const measureMs = (text: string): number => {
    const {
      haproxyInter,
      haproxyDowninter,
      haproxyFastinter,
      haproxyTimeoutCheck,
      haproxyFall = 0,
      haproxyRwRise = 0,
    } = haproxySettings(text);
    const [inter = 0, down = 0, fast = 0, check = 0] = [
      haproxyInter,
      haproxyDowninter,
      haproxyFastinter,
      haproxyTimeoutCheck,
    ].map((time) => (time ? haproxyTimeMs(time) : 0));
    return inter + down + (haproxyFall + haproxyRwRise - 2) * fast + haproxyFall * check;
  };
  return [...new Set(texts)].toSorted((a, b) => measureMs(b) - measureMs(a))[0];
}
