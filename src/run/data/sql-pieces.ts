/** A part of a psql script. Joined, the pieces are the script again. */
export interface Piece {
  /** `other`: blanks and comments between statements, and the rows of a COPY. */
  kind: 'statement' | 'command' | 'other';
  text: string;
}

/** What opens a quote or a comment, or ends a statement. The text is in latin1, so that any encoding passes. */
const TOKEN = /[;"\\]|--|\/\*|(?<![\w$\x80-\xff])(?:[eE]'|\$(?:[A-Za-z_\x80-\xff][\w\x80-\xff]*)?\$)|'/g;
const ROWS_FOLLOW = /^\\?copy\b(?:"[^"]*"|[^'"])*\bfrom\s+stdin\b/i;
const END_OF_ROWS = /(?<=^|\n)\\\.\r?(?:\n|$)/;

/** Splits a script as psql does. It holds no more than one statement, so that memory does not grow with the file. */
export class SqlPieces {
  private partialLine = '';
  private statement = '';
  /** The token that began the quote or comment that is still open. */
  private opened: string | null = null;
  private commentDepth = 0;
  private pieces: Piece[] = [];
  /** Whether the rows of a COPY have begun, and not ended. */
  isInRows = false;

  /** The pieces that this chunk completes. */
  push(chunk: string): Piece[] {
    const cut = chunk.lastIndexOf('\n') + 1;
    if (cut > 0) this.read(this.partialLine + chunk.slice(0, cut));
    this.partialLine = (cut > 0 ? '' : this.partialLine) + chunk.slice(cut);
    return this.pieces.splice(0);
  }

  /** The remaining pieces. */
  end(): Piece[] {
    this.read(this.partialLine);
    this.endStatement();
    return this.pieces.splice(0);
  }

  private read(lines: string): void {
    for (let at = 0; at < lines.length;) {
      if (this.isInRows) at = this.readRows(lines, at);
      else if (this.opened === null) at = this.readCode(lines, at);
      else at = this.readQuoted(lines, at, this.opened);
    }
  }

  private readRows(lines: string, at: number): number {
    const end = lines.includes('\\.', at) ? END_OF_ROWS.exec(lines.slice(at)) : null;
    const to = end ? at + end.index + end[0].length : lines.length;
    this.isInRows = !end;
    this.pieces.push({ kind: 'other', text: lines.slice(at, to) });
    return to;
  }

  private readCode(lines: string, at: number): number {
    TOKEN.lastIndex = at;
    const { 0: token = '', index = lines.length } = TOKEN.exec(lines) ?? {};
    const code = lines.slice(at, index);
    const blanks = code.search(/[^ \t\r\n]|$/);
    this.addFiller(code.slice(0, blanks));
    this.statement += code.slice(blanks);
    if (token === '--' || token === '\\') {
      const text = lines.slice(index, lines.indexOf('\n', index) + 1 || undefined);
      if (token === '--') this.addFiller(text);
      else {
        // A statement that ends in a command, such as \gexec, is passed on as it is.
        this.endStatement('other');
        this.add('command', text);
      }
      return index + text.length;
    }
    if (token === '/*') this.addFiller(token);
    else this.statement += token;
    if (token === ';') this.endStatement();
    else if (token !== '') this.opened = token;
    return index + token.length;
  }

  private readQuoted(lines: string, at: number, opened: string): number {
    const end = this.endOf(opened, lines, at);
    const text = lines.slice(at, end);
    if (opened === '/*') this.addFiller(text);
    else this.statement += text;
    if (end !== undefined) this.opened = null;
    return at + text.length;
  }

  /** The place after the end of a quote or comment; undefined if it is not in these lines. */
  private endOf(opened: string, lines: string, at: number): number | undefined {
    if (opened !== '/*' && opened.toUpperCase() !== "E'") {
      const index = lines.indexOf(opened, at);
      return index < 0 ? undefined : index + opened.length;
    }
    const marks = opened === '/*' ? /\/\*|\*\//g : /\\.|''|'/gs;
    marks.lastIndex = at;
    for (const { 0: mark, index } of lines.matchAll(marks)) {
      if (mark === "'" || (mark === '*/' && this.commentDepth === 0)) return index + mark.length;
      if (opened === '/*') this.commentDepth += mark === '/*' ? 1 : -1;
    }
    return undefined;
  }

  /** Blanks and comments belong to a statement once it has begun. */
  private addFiller(text: string): void {
    if (this.statement === '') this.add('other', text);
    else this.statement += text;
  }

  private endStatement(kind: Piece['kind'] = 'statement'): void {
    this.add(kind, this.statement);
    this.statement = '';
  }

  private add(kind: Piece['kind'], text: string): void {
    if (text === '') return;
    this.pieces.push({ kind, text });
    if (kind !== 'other') this.isInRows = ROWS_FOLLOW.test(text);
  }
}
