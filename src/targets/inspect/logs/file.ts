import type { LogSource } from '../../../cluster/components/log-source.js';
import type { LogLine } from '../../../infra/remote/remote.js';
import type { LogReader } from './reader.js';
import { failWith } from '../../../core/command-failure.js';

/**
 * Takes the kind, the path, and the inode and offset to go on from; without these it begins at the end, and first
 * prints when the file was last written, with its last stamp. For each line of input it prints what is new, and then a
 * mark with the position. A file that was rotated is read to its end first.
 */
const FOLLOW = `kind=$1 path=$2 inode=$3 at=$4 opened=
look() {
  [ "$kind" = file ] && file=$path
  [ "$kind" = collector ] && read -r x name 2>/dev/null < "$path/current_logfiles" &&
    case $name in /*) file=$name;; *) file=$path/$name;; esac
  now=$(stat -Lc '%i %s' -- "$file" 2>/dev/null)
}
open() { exec 3< "$1"; dd bs=1 skip="$2" count=0 <&3 2>/dev/null; opened=1; }
look; [ -n "$now" ] || ${failWith('no such file')}
if [ -z "$inode" ]; then
  inode=\${now% *} at=\${now#* }
  echo "$(stat -Lc %Y -- "$file") $(tail -n 200 -- "$file" | grep -aE '^.{0,40}[0-9]{4}-..-...[0-9:]{8}' | tail -n 1)"
fi
old=$(find -L "\${file%/*}/" -maxdepth 1 -inum "$inode" 2>/dev/null | head -n 1)
[ -z "$old" ] || open "$old" "$at"
while :; do
  if [ -n "$now" ] && [ "$now" != "$inode $at" ]; then
    if [ "\${now% *}" != "$inode" ]; then [ -z "$opened" ] || cat <&3; open "$file" 0
    elif [ -z "$opened" ]; then open "$file" "$at"
    elif [ "\${now#* }" -lt "$at" ]; then open "$file" 0; fi
    cat <&3; inode=\${now% *}; read -r x at < /proc/$$/fdinfo/3
  fi
  printf '\\036%s %s\\036' "$inode" "$at"
  read -r x || exit 0
  look
done`;

const MARK = '\u001e';
const POSITION = new RegExp(`${MARK}(\\d+ \\d+)${MARK}`);
/** A date and time near the start of a line, as PostgreSQL's `%m` and `%t`, its CSV and JSON, and Patroni write it. */
const STAMP = /^.{0,60}?(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)(?:[.,](\d+))?/;
/** Every time zone is a multiple of this from UTC. */
const ZONE_STEP_MS = 15 * 60_000;
/** PostgreSQL's collector writes a line within this time of its stamp. */
const WRITTEN_WITHIN_MS = 5000;

/**
 * Reads a log file from its end on, through its rotations.
 * @param hostNow The time on the host, in ms since the epoch.
 */
export function fileReader(source: LogSource & { kind: 'file' | 'collector' }, hostNow: () => number): LogReader {
  const path = source.kind === 'file' ? source.path : source.dataDirectory;
  const timeOf = lineTimes();
  let position: string[] = [];
  let [unconfirmed, partial] = ['', ''];
  let lookedMs = Number.NEGATIVE_INFINITY;
  const linesOf = (piece: string): LogLine[] => {
    const texts = (partial + piece).split('\n');
    partial = texts.pop() ?? '';
    // pg_rewind overwrites the logs in a data directory with those of the leader, whose lines are older.
    const sinceMs = lookedMs;
    lookedMs = hostNow();
    const isNew = ({ wallMs }: LogLine): boolean =>
      wallMs >= sinceMs - WRITTEN_WITHIN_MS && wallMs <= lookedMs + WRITTEN_WITHIN_MS;
    const lines = texts.map((text) => ({ wallMs: timeOf(text, lookedMs), text }));
    if (source.kind !== 'collector') return lines;
    // A line without a stamp is as old as its neighbour. The read of a copied file may begin in the middle of a line.
    let stamped = lines.find(({ text }) => STAMP.test(text));
    return lines.filter((line) => {
      if (STAMP.test(line.text)) stamped = line;
      return isNew(line) && isNew(stamped ?? line);
    });
  };
  return {
    title: source.kind === 'file' ? path : `the log of PostgreSQL in ${path}`,
    isPolled: true,
    begin: () => {
      unconfirmed = '';
      return ['sh', '-c', FOLLOW, 'sh', source.kind, path, ...position];
    },
    read: (output) => {
      const parts = (unconfirmed + output).split(POSITION);
      unconfirmed = parts.pop() ?? '';
      if (position.length === 0 && parts.length > 0) {
        const [head = '', writtenS, last = ''] = /^(\d*) ([^\n]*)\n/.exec(parts[0] ?? '') ?? [];
        timeOf(last, Number(writtenS) * 1000);
        parts[0] = parts[0]?.slice(head.length) ?? '';
      }
      position = parts.at(-1)?.split(' ') ?? position;
      return parts.length === 0 ? [] : linesOf(parts.filter((_part, index) => index % 2 === 0).join(''));
    },
  };
}

/**
 * Dates the lines of one log, given when each was read. A stamp is in a zone that it may not name, or only by an
 * ambiguous abbreviation. So the zone is the first one in which a line turns out to be just written.
 */
export function lineTimes(): (text: string, readMs: number) => number {
  let zoneMs: number | undefined;
  let lastMs: number | undefined;
  return (text, readMs) => {
    const [, day, time, fraction] = STAMP.exec(text) ?? [];
    const localMs = Date.parse(`${day}T${time}Z`) + 1000 * Number(`0.${fraction ?? 0}`);
    // An indented line continues the one before.
    if (Number.isNaN(localMs)) return /^\s/.test(text) ? (lastMs ?? readMs) : readMs;
    const wallMs = localMs - (zoneMs ?? Math.round((localMs - readMs) / ZONE_STEP_MS) * ZONE_STEP_MS);
    if (Math.abs(readMs - wallMs) <= WRITTEN_WITHIN_MS) zoneMs ??= Math.round(localMs - wallMs);
    lastMs = fraction === undefined ? Math.max(wallMs, Math.min(readMs, wallMs + 999)) : wallMs;
    return lastMs;
  };
}
