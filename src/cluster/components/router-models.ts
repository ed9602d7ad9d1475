import type { ProgramsInForce } from '../../history/effective-config.js';
import { routeOf, type RouteRecord } from '../../history/route.js';
import { ADDRESS_MODEL } from './address/model.js';
import { HAPROXY_MODEL, HAPROXY_PROCESS } from './haproxy/model.js';
import { KEEPALIVED_LEADER_MODEL } from './keepalived-leader/model.js';
import { KEEPALIVED_MODEL } from './keepalived/model.js';
import { LIBPQ_MODEL } from './libpq/model.js';
import { PATRONI_CALLBACK_MODEL } from './patroni-callback/model.js';
import {
  HAPROXY_PGBOUNCER_MODEL,
  KEEPALIVED_PGBOUNCER_MODEL,
  KEEPALIVED_LEADER_PGBOUNCER_MODEL,
  LIBPQ_PGBOUNCER_MODEL,
  PGBOUNCER_ADDRESS_MODEL,
  PGBOUNCER_HAPROXY_MODEL,
  PGBOUNCER_HOSTS_MODEL,
  PGBOUNCER_PROCESS,
  VIP_MANAGER_HAPROXY_PGBOUNCER_MODEL,
  VIP_MANAGER_PGBOUNCER_MODEL,
} from './pgbouncer/model.js';
import type { ProxyModel } from './process-model.js';
import type { RouterModel } from './router-model.js';
import { VIP_MANAGER_HAPROXY_MODEL, VIP_MANAGER_MODEL } from './vip-manager/model.js';
import { SERVICE_MODEL } from './kube-service/model.js';

/** The model of each router. Pure, for judge and report; the routers themselves are in routers.ts. */
const ROUTER_MODELS = {
  haproxy: HAPROXY_MODEL,
  libpq: LIBPQ_MODEL,
  keepalived: KEEPALIVED_MODEL,
  'keepalived-leader': KEEPALIVED_LEADER_MODEL,
  'patroni-callback': PATRONI_CALLBACK_MODEL,
  'vip-manager': VIP_MANAGER_MODEL,
  'haproxy-pgbouncer': HAPROXY_PGBOUNCER_MODEL,
  'keepalived-pgbouncer': KEEPALIVED_PGBOUNCER_MODEL,
  'libpq-pgbouncer': LIBPQ_PGBOUNCER_MODEL,
  'pgbouncer-haproxy': PGBOUNCER_HAPROXY_MODEL,
  'pgbouncer-hosts': PGBOUNCER_HOSTS_MODEL,
  address: ADDRESS_MODEL,
  'kube-service': SERVICE_MODEL,
  'keepalived-leader-pgbouncer': KEEPALIVED_LEADER_PGBOUNCER_MODEL,
  'vip-manager-pgbouncer': VIP_MANAGER_PGBOUNCER_MODEL,
  'vip-manager-haproxy': VIP_MANAGER_HAPROXY_MODEL,
  'vip-manager-haproxy-pgbouncer': VIP_MANAGER_HAPROXY_PGBOUNCER_MODEL,
  'pgbouncer-address': PGBOUNCER_ADDRESS_MODEL,
} as const satisfies Record<string, RouterModel>;

export type RouterName = keyof typeof ROUTER_MODELS;
export const ROUTER_NAMES = Object.keys(ROUTER_MODELS) as RouterName[];

/**
 * Every program that routes; several routers may lead through the same one. Its name is the role of its nodes, or that
 * of its port where it runs beside PostgreSQL.
 */
export const PROXY_MODELS = {
  haproxy: HAPROXY_PROCESS,
  pgbouncer: PGBOUNCER_PROCESS,
} as const satisfies Record<string, ProxyModel>;

export type ProxyName = keyof typeof PROXY_MODELS;
export const PROXY_NAMES = Object.keys(PROXY_MODELS) as [ProxyName, ...ProxyName[]];

/** The proxies that keep sessions of their own at the servers. */
export const POOLER_NAMES = PROXY_NAMES.filter((name) => PROXY_MODELS[name].poolMode);

/** The pool modes of the poolers of a run; empty where it has none. */
export function poolModesIn(config: ProgramsInForce | null): string[] {
  return Object.values(PROXY_MODELS).flatMap(({ poolMode }) => (config && poolMode?.(config)) ?? []);
}

/** Whether an observer of that name in a history watched a program that routes. */
export function watchesProxy(observer: string): boolean {
  return Object.values(PROXY_MODELS).some((model) => model.observer === observer);
}

/** The router of a single address of a cluster that is not ours. */
export const UNKNOWN_ROUTER = 'address' satisfies RouterName;

/** The name of a router in reports; of one that this version does not know, as the history has it. */
export function routerTitle(router: string): string {
  return modelOf(router)?.title ?? router;
}

export function modelOf(router: string): RouterModel | undefined {
  return (ROUTER_MODELS as Readonly<Record<string, RouterModel>>)[router];
}

/** As `routerModelOf`, for the router that the reads take. */
export function findReadRouter(config: { route?: RouteRecord | undefined } | null): RouterModel {
  const route = routeOf(config);
  return routerModelOf({ route: { ...route, router: route.readRouter ?? route.router } });
}

/**
 * The model of the router of a history.
 * @throws Error for a router that this version does not know.
 */
export function routerModelOf(config: { route?: RouteRecord | undefined } | null): RouterModel {
  const { router } = routeOf(config);
  const model = modelOf(router);
  if (!model) throw new Error(`this version does not know the router ${router}`);
  return model;
}
