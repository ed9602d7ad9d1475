import { SETTINGS } from '../settings-table.js';
import type { PatroniConfig } from './client.js';
import { isSince } from './versions.js';

/** In s, by Patroni's own names. */
interface Times {
  ttl: number;
  loop_wait: number;
  retry_timeout: number;
}

/**
 * The times that Patroni runs with since 3.2: it raises those that are too short, and shortens loop_wait, then
 * retry_timeout, until loop_wait + 2 × retry_timeout fits into ttl (config.py, _validate_and_adjust_timeouts).
 */
export function timesInForce(given: Times): Times {
  const ttl = atLeast('ttl', given.ttl);
  const retry = atLeast('retryTimeout', given.retry_timeout);
  const loopWait = atLeast('loopWait', given.loop_wait);
  if (1 + 2 * retry > ttl) return { ttl, loop_wait: 1, retry_timeout: Math.floor((ttl - 1) / 2) };
  return { ttl, loop_wait: Math.min(loopWait, ttl - 2 * retry), retry_timeout: retry };
}

function atLeast(name: 'ttl' | 'loopWait' | 'retryTimeout', seconds: number): number {
  return Math.max(SETTINGS[name].floor ?? 0, seconds);
}

/** The configuration as this version runs it. Before 3.2, Patroni takes any times. */
export function withTimesInForce(config: PatroniConfig, version: string): PatroniConfig {
  if (!isSince(version, '3.2')) return config;
  return { ...config, ...timesInForce(config) };
}
