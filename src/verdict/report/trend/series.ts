import { programTitle } from '../../../cluster/components/process-models.js';
import type { VersionStamp } from '../../../core/harness-version.js';
import { grouped } from '../../../core/grouped.js';
import type { RunResult } from '../../explain/run-result.js';
import type { Verdict } from '../../checks/result.js';

/** A stored campaign. Its path is relative to the index. */
export interface FoundCampaign {
  path: string;
  hasReport: boolean;
  campaign: CampaignSummary;
}

export interface CampaignSummary extends VersionStamp {
  scenario: string;
  startedAt: string;
  headline: string;
  /** Null if no cluster came up. */
  versions: RunResult['versions'] | null;
  /** One for each configuration of its matrix. */
  configurations: Measured[];
}

/** What a campaign has measured on one configuration. */
export interface Measured {
  name: string;
  verdict: Verdict;
  /** Why its pass proves nothing. Its verdict is inconclusive then. */
  retraction?: string | undefined;
  /** Its figures are those of the longest harmless cut, and not of the write outage. */
  isOfCuts: boolean;
  /** The rounds that count. */
  rounds: number;
  /** The rounds on a busy machine, which can lengthen an outage. */
  busyRounds: number;
  figures?: Figures | undefined;
  limitMs?: number | undefined;
  /** The cluster's settings, and whatever else can change the figures, by the name that a user knows. */
  settings: Readonly<Record<string, string>>;
}

interface Figures {
  minMs: number;
  p50Ms: number;
  maxMs: number;
  /** The figures that an outage which did not end by itself can raise. */
  lowerBounds: readonly string[];
}

/** One campaign of a series. */
export interface Point extends FoundCampaign, Measured {
  /** What differs from the campaign before: "ttl 20 → 30". */
  changes: string[];
}

/** The campaigns of one scenario on one configuration. The newest one counts. */
export interface Series {
  scenario: string;
  configuration: string;
  /** Oldest first. */
  points: Point[];
  newest: Point;
}

export function listSeries(campaigns: readonly FoundCampaign[]): Series[] {
  // The artifacts of several nights can hold the same campaign.
  const distinct = new Map(campaigns.map((one) => [JSON.stringify(one.campaign), one]));
  const all = [...distinct.values()]
    .toSorted((a, b) => Date.parse(a.campaign.startedAt) - Date.parse(b.campaign.startedAt))
    .flatMap((found) => found.campaign.configurations.map((measured) => ({ ...found, ...measured })));
  return [...grouped(all, ({ campaign, name }) => `${campaign.scenario}\n${name}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) => {
      const points = addChanges(same);
      const newest = points.at(-1);
      return newest ? { scenario: newest.campaign.scenario, configuration: newest.name, points, newest } : [];
    });
}

function addChanges(all: readonly Omit<Point, 'changes'>[]): Point[] {
  let knownVersions: Readonly<Record<string, string>> = {};
  return all.map((point, index) => {
    const before = all[index - 1];
    const versions = listVersions(point.campaign);
    // Another release records other settings, so one that only comes or goes proves no change.
    const isSameRelease = before?.campaign.harnessVersion === point.campaign.harnessVersion;
    const changes = [
      ...listChanges(before?.settings ?? point.settings, point.settings, isSameRelease ? 'unset' : undefined),
      ...listChanges(knownVersions, versions),
    ];
    knownVersions = { ...knownVersions, ...versions };
    return { ...point, changes };
  });
}

function listVersions({ versions, harnessVersion, recordedBy }: CampaignSummary): Record<string, string> {
  const programs = Object.entries(versions ?? {}).filter(([, version]) => version !== '');
  const releases = (recordedBy ?? [harnessVersion]).map((release) => release ?? 'before 0.9.0');
  return {
    ...Object.fromEntries(programs.map(([program, version]) => [programTitle(program), version])),
    'patroni-chaos': releases.join(' and '),
  };
}

/** Without a word for an `absent` value, only the values that both sides have are compared. */
function listChanges(before: Measured['settings'], after: Measured['settings'], absent?: string): string[] {
  return Object.keys({ ...after, ...before }).flatMap((name) => {
    const [from, to] = [before[name] ?? absent, after[name] ?? absent];
    return from === undefined || to === undefined || from === to ? [] : `${name} ${from} → ${to}`;
  });
}
