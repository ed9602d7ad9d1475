import { settingLabel } from '../../cluster/components/settings.js';
import { shellQuoted } from '../../core/shell.js';
import type { Choices } from '../../scenario/file/to-run.js';
import { LEAST_LOOP_S, LEAST_RETRY_S } from '../../verdict/model/patroni-timers.js';
import type { Campaign } from './campaign.js';
import type { Dimension } from './matrix.js';
import { formatCampaign } from './report/command.js';

/** They fit into the least ttl that Patroni accepts, and so into any other. */
const RECOMMENDED = { loopWait: LEAST_LOOP_S, retryTimeout: LEAST_RETRY_S };

export const COMPARE_FILES = '--matrix config=now.yml,new.yml';

/** The choices with `--set` for the recommended timers, except those that the matrix compares. */
export function addShorterTimers(choices: Choices, dimensions: readonly Dimension[]): Choices {
  const timers = Object.entries(RECOMMENDED).filter(([timer]) => dimensions.every(({ name }) => name !== timer));
  const isKept = (pair: string): boolean => timers.every(([name]) => !pair.startsWith(`${settingLabel(name)}=`));
  const set = [
    ...(choices.userOptions?.set ?? []).filter(isKept),
    ...timers.map(([name, seconds]) => `${settingLabel(name)}=${seconds}`),
  ];
  return {
    ...choices,
    settings: { ...choices.settings, ...Object.fromEntries(timers) },
    userOptions: { ...choices.userOptions, set },
  };
}

/** The hint for a matrix whose timers do not fit into its ttl. `mended` has the recommended ones. */
export function suggestShorterTimers(mended: Campaign, scenario: string, { suite, versions }: Choices): string {
  // A campaign records its releases, also if nobody chose them.
  const unchosen = (suite ?? versions) === undefined && { suite: undefined, suites: undefined, origins: undefined };
  const withFiles = `To compare with your present timers, put the new ones into a copy of your file, and give both files without --config: \`${COMPARE_FILES}\``;
  return [
    'A shorter ttl needs shorter timers. This gives every side those that we recommend:',
    `  ${formatCampaign({ ...mended, ...unchosen }, shellQuoted(scenario))}`,
    ...('stack' in mended.matrix ? [] : [withFiles]),
  ].join('\n');
}
