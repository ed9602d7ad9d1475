/** The values that were asked for last, by key. Callers share a value, so none may change it. */
export class Cache<T> {
  private readonly values = new Map<string, T>();

  constructor(private readonly size: number) {}

  /** The value of a key, from `make` if it is not here. Nothing is kept when `make` throws. */
  get(key: string, make: () => T): T {
    const value = this.values.has(key) ? (this.values.get(key) as T) : make();
    // A Map keeps the order of insertion, so its first key is the one that was used longest ago.
    this.values.delete(key);
    this.values.set(key, value);
    const [oldest = key] = this.values.keys();
    if (this.values.size > this.size) this.values.delete(oldest);
    return value;
  }
}
