/** A value of a user's file, and where it stands. */
export interface Written {
  value: string;
  path: string;
  line: number;
}

export type Position = Omit<Written, 'value'>;
