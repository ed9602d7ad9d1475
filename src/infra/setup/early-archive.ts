/**
 * The files of the base image, made while the engine is being installed. Only a running engine can tell whether the
 * image can be pulled, so this work may be in vain, and its failure is no error.
 */
export class EarlyArchive {
  private readonly stop = new AbortController();
  private archive: Promise<Buffer | null> = Promise.resolve(null);

  constructor(private readonly make: (signal: AbortSignal) => Promise<Buffer>) {}

  begin(): void {
    this.archive = this.make(this.stop.signal).catch(() => null);
  }

  /** Waits for the archive. Returns null if it was never begun, or could not be made. */
  result(): Promise<Buffer | null> {
    return this.archive;
  }

  /** Stops the work if it is still under way, and waits until its files are removed. */
  async release(): Promise<void> {
    this.stop.abort();
    this.archive = this.archive.then(() => null);
    await this.archive;
  }
}
