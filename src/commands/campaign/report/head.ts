import { formatStamp } from '../../../core/harness-version.js';
import { soft, type Block, type Limit, type Measurement } from '../../../verdict/report/document/model.js';
import { formatProfile, formatVersions } from '../../../verdict/report/format.js';
import { compareVerdicts, nameCheck } from '../../../verdict/report/result/measurements.js';
import type { CampaignResult } from '../campaign.js';
import { foldLimits, listBaselineLimits } from '../limits.js';
import { describeAdvice } from './advice.js';
import { describeTimers, warnOfShortTimers } from './configurations.js';
import { listCaveats } from './notes.js';

/** What follows the headline in every form: when and on what it ran, each limit, and what qualifies the result. */
export function describeHead(result: CampaignResult, packageFolder?: string): Block {
  const { cells, comparison, details, state } = result;
  const limits = foldLimits(cells);
  // With several configurations, a row for each limit of each would fill the screen.
  const shown = limits.filter(
    ({ verdict, check }) => cells.length === 1 || verdict !== 'pass' || check === 'write-outage',
  );
  const unfinished = `${state === 'running' ? 'Still running' : 'Interrupted'}: these are the rounds finished so far.`;
  const warnings = [
    state !== 'complete' && unfinished,
    ...(comparison?.warnings ?? []).map((text) => `Note: ${text}.`),
    ...listCaveats(result),
    warnOfShortTimers(result),
  ];
  return [
    soft(describeSetUp(result)),
    { measurements: [...listBaselineLimits(comparison), ...shown].map(toMeasurement).toSorted(compareVerdicts) },
    describeAdvice(result, packageFolder),
    details,
    warnings.map((text) => text && { text, tone: 'inconclusive' }),
  ];
}

function toMeasurement({ name, check, verdict, expected, measured, reason }: Limit & { check?: string }): Measurement {
  const isOfFiles = check === 'configuration';
  const label = check === undefined ? name : name.replace(check, nameCheck(check));
  const text = isOfFiles ? 'see below' : [measured, reason].filter(Boolean).join('. ');
  return { name: label, verdict, text, limit: isOfFiles ? undefined : `expected ${expected}` };
}

/** The date, the configuration and the versions, in one line. */
function describeSetUp(result: CampaignResult): string {
  const { startedAt, topology, cells, versions, cores } = result;
  const [only] = cells.length === 1 ? cells : [];
  return [
    formatDate(startedAt),
    formatProfile(result),
    only && describeTimers(only),
    // A user's files bring their own DCS and proxies.
    !('topology' in result.matrix) && result.stackFile === undefined && `topology ${topology}`,
    versions ? formatVersions(versions) : 'versions unknown',
    `${cores} cores`,
    ...formatStamp(result),
  ]
    .filter(Boolean)
    .join(' · ');
}

/** "2027-01-02 14:31 UTC". */
export function formatDate(isoTime: string): string {
  return `${isoTime.slice(0, 16).replace('T', ' ')} UTC`;
}
