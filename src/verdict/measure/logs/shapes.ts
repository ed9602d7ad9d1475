import type { Facts } from '../events/facts.js';
import { HIDDEN } from '../../../core/secrets/hidden.js';

/** A shape ends here, since the history cuts a message at a fixed length, wherever its numbers have moved that. */
const LONGEST_SHAPE = 160;
const PATH = /(?<=^|[ "'=])\/[\w./-]+/g;
/** Patroni prints None in the place of a member's name. */
const NO_NAME = /\bNone\b/g;
/** keepalived begins each line with the weekday and the month. */
const DAY = /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) [A-Z][a-z]{2} +(?=\d)/g;
const HOST = /(?<=host='|:\/\/|server at ")[\w.-]+/g;
/** WAL positions and files, identifiers, addresses, times and all other numbers, with a short unit. */
const NUMBER =
  /\b[\dA-F]+\/[\dA-F]+\b|-?\b0x[\da-f]+|\b(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{6,}\b|-?\d+(?:[.:,T+-]\d+)*(?:[mµn]?s\b|Z\b)?/gi;
/** The one number that changes what a message means. */
const SUCCESS = /(?<=code[= ]|exited with )0\b/g;
/** The table of usual shapes does not have the value at the end of these messages. */
const LAST_VALUE = /(?<=(?:"primary_\w+" changed to|broken by|got packet|Command line:|'#MB' to) )["'].*/;
const LIST = /#(?:'?, ?'?#)+/g;

/** Reduces a message to its shape: its words without numbers, addresses, paths and the names of the run's nodes. */
export type Shaper = (message: string) => string;

export function createShaper({ start }: Pick<Facts, 'start'>): Shaper {
  // Patroni names a member's slot after it, with underscores (dcs/__init__.py, slot_name_from_member_name).
  const names = (start?.nodes ?? []).map(({ name }) => name.replaceAll(/\W/g, String.raw`[\W_]`));
  const node = new RegExp(`\\b(?:${names.toSorted((a, b) => b.length - a.length).join('|') || '#'})\\b`, 'gi');
  const shapes = new Map<string, string>();
  return (message) => {
    const known = shapes.get(message);
    if (known !== undefined) return known;
    const words = message
      .replaceAll(SUCCESS, 'zero')
      .replaceAll(DAY, '')
      .replaceAll(PATH, '#')
      .replaceAll(HOST, '#')
      .replaceAll(NO_NAME, '#');
    const shape = words
      .replaceAll(node, '#')
      .replaceAll(NUMBER, '#')
      .replaceAll(LIST, '#')
      .replace(LAST_VALUE, HIDDEN)
      .slice(0, LONGEST_SHAPE);
    shapes.set(message, shape);
    return shape;
  };
}
