import type { NewEvent } from '../../../history/events.js';
import type { Metadata } from '../../../infra/remote/kube/pod.js';
import { eventOfChange } from '../dcs-keys.js';
import { kubernetesModel } from './model.js';

/** Patroni's keys in the annotations of one of its objects, by their names in any other DCS. Null: it has none. */
export function keysIn({ name, annotations = {} }: Metadata, scope: string): Record<string, string | null> {
  const own = (...keys: string[]): Record<string, string | null> =>
    Object.fromEntries(keys.map((key) => [key, annotations[key] || null]));
  const whole = (...keys: string[]): string | null =>
    keys.some((key) => annotations[key]) ? JSON.stringify(own(...keys)) : null;
  // Endpoints have the leader in the one that the Service goes by.
  if (name === scope || name === `${scope}-leader`) return own('leader', 'failsafe');
  if (name === `${scope}-config`) return own('initialize', 'config', 'history');
  if (name === `${scope}-sync`) return { sync: whole('leader', 'sync_standby', 'quorum') };
  return name === `${scope}-failover` ? { failover: whole('leader', 'member', 'scheduled_at') } : {};
}

/**
 * Turns the states of Patroni's objects into events. The leader's annotation stays when it dies, so the key counts as
 * deleted from ttl after its last renewal, as it does for the replicas.
 */
export class KubernetesKeys {
  private readonly values = new Map<string, string | null>();
  private readonly objects = new Map<string, Metadata>();
  private renewal = { record: '', expiresMs: Infinity, unc: 0 };

  constructor(
    private readonly scope: string,
    private readonly record: (event: NewEvent) => void,
  ) {}

  /** Takes an object as it is at `t`. It may have been so for `unc` ms. */
  see(object: Metadata, t: number, unc: number): void {
    const revision = Number(object.resourceVersion);
    if (revision <= Number(this.objects.get(object.name)?.resourceVersion ?? 0)) return;
    this.objects.set(object.name, object);
    const keys = keysIn(object, this.scope);
    if ('leader' in keys) {
      const { leader, renewTime, ttl } = object.annotations ?? {};
      const record = JSON.stringify([leader, renewTime]);
      if (record === this.renewal.record) delete keys['leader'];
      else {
        if (leader && leader !== this.values.get('leader')) this.expire(revision, Math.min(t, this.renewal.expiresMs));
        this.renewal = { record, expiresMs: t + 1000 * (Number(ttl) || Infinity), unc };
      }
    }
    for (const [key, value] of Object.entries(keys)) this.set(key, value, revision, { t, unc });
  }

  /** Takes all objects, from a read that began at `fromMs`. */
  seeAll(
    objects: readonly Metadata[],
    resourceVersion: string,
    when: { fromMs: number; t: number; unc: number },
  ): void {
    const gone = [...this.objects.values()].filter(({ name }) => !objects.some((one) => one.name === name));
    for (const object of [...objects, ...gone.map((one) => ({ ...one, resourceVersion, annotations: {} }))])
      this.see(object, when.t, when.unc);
    if (when.fromMs > this.renewal.expiresMs) this.expire(Number(resourceVersion), this.renewal.expiresMs);
  }

  private expire(revision: number, t: number): void {
    this.set('leader', null, revision, { t, unc: this.renewal.unc });
  }

  private set(key: string, value: string | null, revision: number, when: { t: number; unc: number }): void {
    if ((this.values.get(key) ?? null) === value) return;
    this.values.set(key, value);
    const event = eventOfChange({ key, value, revision }, { ...when, src: kubernetesModel.observer });
    if (event) this.record(event);
  }
}
