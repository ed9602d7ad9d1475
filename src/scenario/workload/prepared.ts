/** The values of a row as the server sends them: text, or null. */
type Fields = readonly (string | null)[];

/** A statement that stays prepared on each session, and how to read its one row. */
export interface Prepared<Row> {
  /** Empty: parsed for each execution, since a pooler in transaction mode may pass each to another server. */
  name: string;
  text: string;
  /** Columns in the order of the statement. */
  read: (fields: Fields) => Row;
}
