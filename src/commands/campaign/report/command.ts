import { shellQuoted } from '../../../core/shell.js';
import { formatChoices } from '../../../run/output/reproduce.js';
import { DEFAULT_MAX_REGRESSION } from '../regression.js';
import type { Campaign, CampaignResult } from '../campaign.js';

/**
 * The command that repeats a campaign, with its comparison. `scenario` is the scenario's argument on the command line.
 */
export function commandOf(result: CampaignResult, scenario = result.scenario): string {
  const { seed, comparison } = result;
  const against = comparison ? ` ${formatComparison(result, comparison.baseline)}` : '';
  return `${formatCampaign(result, scenario, ` --seed ${seed}`)}${against}`;
}

/** The command that begins such a campaign. `more` stands after `--runs`. */
export function formatCampaign(campaign: Campaign, scenario: string, more = ''): string {
  const { runs, matrix, routes } = campaign;
  const dimensions = Object.entries(matrix).map(([name, values]) =>
    shellQuoted(`${name === 'stack' ? 'config' : name}=${values.join(',')}`),
  );
  const compared = dimensions.length > 0 ? ` --matrix ${dimensions.join(' ')}` : '';
  const on = routes ? ` --routes ${routes.join(',')}` : '';
  return `patroni-chaos campaign ${scenario}${formatSharedChoices(campaign)} --runs ${runs}${more}${on}${compared}`;
}

/** The options that compare with a baseline as this campaign did. */
export function formatComparison({ comparison }: CampaignResult, baseline: string): string {
  const { maxRegression = DEFAULT_MAX_REGRESSION.text } = comparison ?? {};
  const most = maxRegression === DEFAULT_MAX_REGRESSION.text ? '' : ` --max-regression ${shellQuoted(maxRegression)}`;
  return `--baseline ${shellQuoted(baseline)}${most}`;
}

/** The options that all cells share. The matrix says the rest, and a stack file brings its own profile. */
export function formatSharedChoices(campaign: Campaign): string {
  const { matrix, profile, replication, stackFile, userOptions } = campaign;
  const hasOneProfile = !('profile' in matrix) && !profile.includes(', ');
  // A cluster's own files bring their timers.
  const isOfImports = 'stack' in matrix && userOptions?.config !== undefined && userOptions.profile === undefined;
  const keepShared = (chosen: Campaign['origins'] = {}): Campaign['origins'] =>
    Object.fromEntries(Object.entries(chosen).filter(([program]) => !(program in matrix)));
  return formatChoices({
    ...campaign,
    suites: keepShared(campaign.suites),
    origins: keepShared(campaign.origins),
    profile: hasOneProfile && !isOfImports ? profile : undefined,
    replication: 'replication' in matrix ? undefined : replication,
    stackFile: 'stack' in matrix ? undefined : stackFile,
    userOptions: {
      ...userOptions,
      ...('stack' in matrix && { config: undefined }),
      profile: 'stack' in matrix || !hasOneProfile ? undefined : userOptions?.profile,
    },
  });
}
