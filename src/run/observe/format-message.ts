/** How Python names an object in an exception. It would take the room of the reason, which follows it. */
const PYTHON_OBJECT = /<[\w.]+ object at 0x[\da-f]+>[:,] /g;
/** What stays of a long message. Its subject is at the start, and its reason at the end. */
const KEPT = { start: 300, end: 100 };

/** A masked message as reports quote it: one short line. */
export function formatMessage(message: string): string {
  const text = message
    .replaceAll(PYTHON_OBJECT, '')
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  return text.length > KEPT.start + KEPT.end ? `${text.slice(0, KEPT.start)}…${text.slice(-KEPT.end)}` : text;
}
