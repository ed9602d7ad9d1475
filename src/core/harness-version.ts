/** Which releases of patroni-chaos made a document. */
export interface VersionStamp {
  /** The release that judged the runs and wrote the document. Absent in files of releases before 0.9.0. */
  harnessVersion?: string | undefined;
  /** The releases that recorded its runs; null for one before 0.9.0. Absent if `harnessVersion` recorded them all. */
  recordedBy?: (string | null)[] | undefined;
}

/** The stamp of a document that `harnessVersion` derives from `sources`: histories, runs or rounds. */
export function stampVersion(harnessVersion: string, sources: readonly VersionStamp[]): VersionStamp {
  const all = new Set(sources.flatMap((source) => source.recordedBy ?? [source.harnessVersion ?? null]));
  const isOwn = [...all].every((version) => version === harnessVersion);
  return { harnessVersion, ...(!isOwn && { recordedBy: [...all] }) };
}

/** "patroni-chaos 0.9.1 (recorded by 0.9.0)", as an item of a line of facts; no item for a file without a version. */
export function formatStamp({ harnessVersion, recordedBy }: VersionStamp): string[] {
  if (harnessVersion === undefined) return [];
  const others = recordedBy?.map((version) => version ?? 'a release before 0.9.0').join(' and ');
  return [`patroni-chaos ${harnessVersion}${others ? ` (recorded by ${others})` : ''}`];
}
