import type { ProgramSetting } from '../../cluster/components/bound.js';
import { findSettingLines } from './files-say.js';
import type { Scenario } from './schema.js';

/** Returns where the value in force comes from: the option `--set ttl=20`, or else the lines of the user's files. */
export function locateSetting({ userOptions, filesSay }: Scenario, setting: ProgramSetting): string[] {
  const set = userOptions?.set?.find((pair) => pair.startsWith(`${setting.name}=`));
  return set === undefined ? findSettingLines(filesSay, setting) : [`--set ${set}`];
}
