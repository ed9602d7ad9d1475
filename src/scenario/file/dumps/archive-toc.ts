/** The start of an archive of pg_dump, as pg_backup_archiver.c writes it (WriteHead, WriteToc). */
export interface ArchiveToc {
  /** The minor version of the format: 16 for 1.16. */
  format: number;
  /** The version of the server: "17.6 (Debian 17.6-1)". */
  server: string;
  /** Texts are in latin1, so that any encoding passes. None for a format that is not known here. */
  entries: { label: string; sql: string }[];
}

/** 1.12 is that of PostgreSQL 9.0. */
const KNOWN_FORMATS = { first: 12, last: 16 };
const CUSTOM = 1;
const TAR_HEADER_BYTES = 512;
/** Memory does not grow beyond this for a damaged archive. */
const MOST_BYTES = 512 * 2 ** 20;

/** Reads no further than the table of contents. Null for a damaged one, about which pg_restore has more to say. */
export async function readArchiveToc(chunks: AsyncIterable<Buffer>): Promise<ArchiveToc | null> {
  const read: Buffer[] = [];
  let [bytes, nextTry] = [0, 0];
  for await (const chunk of chunks) {
    read.push(chunk);
    bytes += chunk.length;
    if (bytes < nextTry) continue;
    const toc = parseToc(Buffer.concat(read));
    if (toc || bytes > MOST_BYTES / 2) return toc;
    nextTry = 2 * bytes;
  }
  return parseToc(Buffer.concat(read));
}

/** Null if the bytes end before the table does. In a tar archive, toc.dat comes first. */
function parseToc(bytes: Buffer): ArchiveToc | null {
  const start = [0, TAR_HEADER_BYTES].find((at) => bytes.toString('latin1', at, at + 5) === 'PGDMP');
  try {
    return start === undefined ? null : new TocReader(bytes.subarray(start)).read();
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Throws a RangeError at the end of the bytes. */
class TocReader {
  /** After the magic word, the version, the sizes of numbers and the kind of archive. */
  private at = 11;
  private readonly format: number;

  constructor(private readonly bytes: Buffer) {
    this.format = bytes.readUInt8(6);
  }

  read(): ArchiveToc {
    const { format } = this;
    if (format < KNOWN_FORMATS.first || format > KNOWN_FORMATS.last) return { format, server: '', entries: [] };
    // The compression, and the seven fields of the date.
    if (format >= 15) this.at += 1;
    this.numbers(format >= 15 ? 7 : 8);
    const [, server = ''] = this.texts(3);
    const entries: ArchiveToc['entries'] = [];
    for (let left = this.number(); left > 0; left -= 1) entries.push(this.entry());
    return { format, server, entries };
  }

  private entry(): ArchiveToc['entries'][number] {
    this.numbers(2);
    const [, , name, kind] = this.texts(4);
    this.numbers(1);
    // Then DROP, COPY, schema, tablespace and access method.
    const [sql = ''] = this.texts(this.format >= 14 ? 6 : 5);
    this.numbers(this.format >= 16 ? 1 : 0);
    // The owner, WITH OIDS, the dependencies, and where the rows are.
    this.texts(2);
    while (this.text() !== null);
    if (this.bytes.readUInt8(10) === CUSTOM) this.at += 1 + this.bytes.readUInt8(9);
    else this.text();
    return { label: `${kind} ${name}`, sql };
  }

  private number(): number {
    const size = this.bytes.readUInt8(8);
    const value = (this.bytes.readUInt8(this.at) === 0 ? 1 : -1) * this.bytes.readUIntLE(this.at + 1, size);
    this.at += 1 + size;
    return value;
  }

  private text(): string | null {
    const length = this.number();
    if (length < 0) return null;
    this.at += length;
    if (this.at > this.bytes.length) throw new RangeError('the table of contents goes on');
    return this.bytes.toString('latin1', this.at - length, this.at);
  }

  private numbers(count: number): void {
    for (let left = count; left > 0; left -= 1) this.number();
  }

  private texts(count: number): string[] {
    return Array.from({ length: count }, () => this.text() ?? '');
  }
}
