import { programTitle } from '../../../cluster/components/process-models.js';
import type { VersionStamp } from '../../../core/harness-version.js';
import type { RunResult } from '../../explain/run-result.js';
import type { Verdict } from '../../checks/result.js';
import {
  formatConfigurationChange,
  listConfigurationChanges,
  type ComparedConfiguration,
} from '../changed-configuration.js';
import { findStep, isEvidence, type Step } from './steps.js';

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
export interface Measured extends ComparedConfiguration {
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
  undecidedRounds: number;
  figures?: Figures | undefined;
  /** Absent if it had no baseline. */
  baseline?: 'met' | 'missed' | 'undecided' | undefined;
  limitMs?: number | undefined;
}

interface Figures {
  minMs: number;
  p50Ms: number;
  maxMs: number;
  /** 95 %; an end is null for too few rounds. */
  p50Interval?: { low: number | null; high: number | null } | undefined;
  /** The figures that an outage which did not end by itself can raise. */
  lowerBounds: readonly string[];
}

/** One campaign of a series. */
export interface Point extends FoundCampaign, Measured {
  /** What differs from the campaign before: "ttl 20 → 30 (patroni.yml:9)". */
  changes: string[];
  /** Against the last campaign before it whose figures count. `changes` are all since that one. */
  step?: (Step & { changes: string[] }) | undefined;
}

/** The campaigns of one scenario on one configuration. The newest one counts. */
export interface Series {
  scenario: string;
  configuration: string;
  /** Oldest first. */
  points: Point[];
  newest: Point;
  /** The last campaign that got worse, unless the newest one is as good as before it. */
  worsened?: Point | undefined;
}

export function listSeries(campaigns: readonly FoundCampaign[]): Series[] {
  // The artifacts of several nights can hold the same campaign.
  const distinct = new Map(campaigns.map((one) => [JSON.stringify(one.campaign), one]));
  const all = [...distinct.values()]
    .toSorted((a, b) => Date.parse(a.campaign.startedAt) - Date.parse(b.campaign.startedAt))
    .flatMap((found) => found.campaign.configurations.map((measured) => ({ ...found, ...measured })));
  return [...Map.groupBy(all, ({ campaign, name }) => `${campaign.scenario}\n${name}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) => {
      const points = addSteps(addChanges(same));
      const newest = points.at(-1);
      return newest
        ? {
            scenario: newest.campaign.scenario,
            configuration: newest.name,
            points,
            newest,
            worsened: findWorsened(points),
          }
        : [];
    });
}

function addChanges(all: readonly Omit<Point, 'changes'>[]): Point[] {
  let knownVersions: Readonly<Record<string, string>> = {};
  return all.map((point, index) => {
    const before = all[index - 1];
    const versions = listVersions(point.campaign);
    const isSameRelease = before?.campaign.harnessVersion === point.campaign.harnessVersion;
    const changes = [
      ...listConfigurationChanges(before ?? point, point, isSameRelease).map(formatConfigurationChange),
      ...listChangedVersions(knownVersions, versions),
    ];
    knownVersions = { ...knownVersions, ...versions };
    return { ...point, changes };
  });
}

function addSteps(points: readonly Point[]): Point[] {
  return points.map((point, index) => {
    const from = points.slice(0, index).findLastIndex(isEvidence);
    const before = points[from];
    const step = before && findStep(before, point);
    const changes = points.slice(from + 1, index + 1).flatMap((one) => one.changes);
    return step ? { ...point, step: { ...step, changes } } : point;
  });
}

function findWorsened(points: readonly Point[]): Point | undefined {
  const counted = points.filter(isEvidence);
  const index = counted.findLastIndex(({ step }) => step?.isWorse);
  const [before, newest] = [counted[index - 1], counted.at(-1)];
  return before && newest && findStep(before, newest)?.isWorse ? counted[index] : undefined;
}

function listVersions({ versions, harnessVersion, recordedBy }: CampaignSummary): Record<string, string> {
  const programs = Object.entries(versions ?? {}).filter(([, version]) => version !== '');
  const releases = (recordedBy ?? [harnessVersion]).map((release) => release ?? 'before 0.9.0');
  return {
    ...Object.fromEntries(programs.map(([program, version]) => [programTitle(program), version])),
    'patroni-chaos': releases.join(' and '),
  };
}

function listChangedVersions(before: Record<string, string>, after: Record<string, string>): string[] {
  return Object.entries(after).flatMap(([name, to]) =>
    (before[name] ?? to) === to ? [] : `${name} ${before[name]} → ${to}`,
  );
}
