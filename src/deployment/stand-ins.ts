import type { Legend } from '../cluster/topology/layout.js';
import type { Place } from '../cluster/source/section.js';

/** Gives equal values equal stand-ins, and keeps the legend. */
export class StandIns {
  readonly names: Record<string, string> = {};
  readonly places: Record<string, Legend['places'][string]> = {};
  private readonly seen = { nobody: [] as string[], user: [] as string[], password: [] as string[] };

  /** From 1, in the order in which the values first come. */
  numberOf(kind: keyof StandIns['seen'], value: string): number {
    return this.seen[kind].indexOf(value) + 1 || this.seen[kind].push(value);
  }

  nameOf(kind: 'nobody' | 'user', value: string): string {
    const name = `${kind}${this.numberOf(kind, value)}`;
    this.names[name] = value;
    return name;
  }

  /** Records where a setting of the layout stands, if that is in a file. */
  locate(setting: string, { exact }: Place): void {
    const [, path, line] = /^(.*):(\d+):\d+$/s.exec(exact) ?? [];
    if (path !== undefined) this.places[setting] = { path, line: Number(line) };
  }
}
