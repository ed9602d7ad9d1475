import { isDeepStrictEqual } from 'node:util';
import type { PatroniDeployment } from '../deployment/programs/patroni/load.js';
import { readDynamicConfig } from '../cluster/components/patroni/dynamic-config.js';
import { valueAt } from '../cluster/components/patroni/node-config.js';
import type { Warning } from './rule.js';

const FIRST_BOOTSTRAP = {
  subject: 'the dynamic configuration',
  assumed: "the first file's bootstrap.dcs",
  option: '--show-config FILE',
};

/** Drops a warning about a setting whose value is unknown, and marks one about a setting on which the files disagree. */
export function weighDoubts(
  warning: Warning,
  { unknownSettings = new Set(), bootstrapConfigs = [] }: Partial<PatroniDeployment> = {},
): Warning[] {
  const paths = [warning.cause, warning.fix?.edits[0]].flatMap((one) =>
    one?.of === 'dynamic' || one?.of === 'node' ? [one.path] : [],
  );
  // By its prefix, an unknown synchronous_mode covers synchronous_mode_strict too.
  if ([...unknownSettings].some((unknown) => paths.some((path) => path.join('.').startsWith(unknown)))) return [];
  const [first, ...others] = bootstrapConfigs.map((one) => readDynamicConfig(one));
  const isDisputed = paths.some((path) =>
    others.some((one) => !isDeepStrictEqual(valueAt(one, path), valueAt(first, path))),
  );
  return [isDisputed ? { ...warning, restsOn: FIRST_BOOTSTRAP } : warning];
}
