import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import type { NewEvent, RecordEvent } from '../../history/events.js';
import type { SiteState } from '../../history/site.js';

type KeyEvent = Extract<NewEvent, { kind: 'leader-key' | 'dcs-key' }>;

/**
 * Makes one history of the keys of two sites. `leader-key` and `dcs-key` are those of the serving site, the primary
 * site that was promoted last, so that a run has one leader at a time. Both sites are recorded as `site`.
 */
export class SiteKeys {
  /** In the order of their promotion. */
  private primaries: string[] = [];
  private readonly keys = new Map<string, Map<string, KeyEvent>>();

  constructor(private readonly record: RecordEvent) {}

  /** Returns the receiver for the observer of a site's DCS. */
  recorderOf(site: string): RecordEvent {
    const keys = new Map<string, KeyEvent>();
    this.keys.set(site, keys);
    let role: SiteState['role'] | undefined;
    let holder: string | null | undefined;
    return (event) => {
      if (event.kind !== 'leader-key' && event.kind !== 'dcs-key') {
        this.record(event.kind === 'gap' ? { ...event, site } : event);
        return;
      }
      const before = { role, holder };
      keys.set(event.kind === 'dcs-key' ? event.key : 'leader', event);
      if (event.kind === 'leader-key') holder = event.holder ?? null;
      else if (event.key === 'config') role = roleIn(event.value) ?? role;
      if (site === this.primaries.at(-1)) this.record(event);
      if (role === undefined || holder === undefined || (role === before.role && holder === before.holder)) return;
      const state = { kind: 'site' as const, t: event.t, unc: event.unc, src: event.src, site, role, holder };
      this.record(state);
      if (role !== before.role || before.holder === undefined) this.changeRole(state);
    };
  }

  private changeRole({ site, role, t, unc, src }: Omit<SiteState, 'id'>): void {
    const before = this.primaries.at(-1);
    this.primaries = [...this.primaries.filter((other) => other !== site), ...(role === 'primary' ? [site] : [])];
    const serving = this.primaries.at(-1);
    if (serving === before) return;
    const keys = this.keys.get(serving ?? '');
    if (before !== undefined && !keys?.has('leader')) this.record({ kind: 'leader-key', t, unc, src, op: 'delete' });
    for (const key of keys?.values() ?? []) this.record({ ...key, t, unc });
  }
}

/** Undefined for a configuration that is gone or unreadable: Patroni then keeps the last one. */
function roleIn(config = ''): SiteState['role'] | undefined {
  try {
    return readDynamicConfig(JSON.parse(config)).standby_cluster ? 'standby' : 'primary';
  } catch {
    return undefined;
  }
}
