import type { Program } from './program.js';

/**
 * An address in a program's file: a host, the n-th virtual IP, or `nobody<n>`, at which no host of the cluster is. Ports
 * are the twin's: 5432, 8008, 6432 and 2379, HAProxy's own, and CLOSED_PORT where nothing listens.
 */
export const ADDRESS_STAND_IN = /\b((?:patroni|dcs|proxy|vip|nobody)\d+)\.twin\b/g;

/** "patroni1.twin". It is a valid host name, so the file stays one that its parser reads. */
export function addressStandIn(host: string): string {
  return `${host}.twin`;
}

/** "patroni1" for "patroni1.twin"; undefined for any other text. */
export function hostOfStandIn(text: string): string | undefined {
  return new RegExp(`^${ADDRESS_STAND_IN.source}$`).exec(text)?.[1];
}

/** The key in `Legend.places` of the user's line for a line of a program's file, counted from 1. */
export function placeKey({ program, host }: Pick<Program, 'program' | 'host'>, line: number): string {
  return `programs.${program}.${host}.${line}`;
}
