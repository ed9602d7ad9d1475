/** A part of a psql script. Joined, the pieces are the script again. */
export interface Piece {
  /** `other`: blanks and comments between statements, and the rows of a COPY. */
  kind: 'statement' | 'command' | 'other';
  text: string;
  /** Its comments, strings and quoted names, in order. */
  spans?: readonly Span[];
}

interface Span {
  kind: 'comment' | 'string' | 'name';
  from: number;
  to: number;
}

/** The text with blanks for comments, nothing but blanks between the quotes of strings, and names as one word each. */
export function codeOf(piece: Piece): string {
  return withSpans(piece, (kind, text) => {
    if (kind === 'name') return text.replace(/[^\w"]/g, '_');
    return text.replace(kind === 'comment' ? /[^\n]/g : /(?!^)[^](?!$)|[^']/g, ' ');
  });
}

/** The server refuses a comment that is not in the session's encoding, unless psql has dropped it. */
export function withAsciiComments(piece: Piece): string {
  if (!piece.spans || !/[\x80-\xff]/.test(piece.text)) return piece.text;
  return withSpans(piece, (kind, text) => (kind === 'comment' ? text.replace(/[\x80-\xff]/g, '?') : text));
}

function withSpans({ text, spans = [] }: Piece, change: (kind: Span['kind'], text: string) => string): string {
  const parts = spans.map(
    ({ kind, from, to }, index) => text.slice(spans[index - 1]?.to ?? 0, from) + change(kind, text.slice(from, to)),
  );
  return parts.join('') + text.slice(spans.at(-1)?.to ?? 0);
}

/** What opens a quote or a comment, or ends a statement. The text is in latin1, so that any encoding passes. */
const TOKEN = /[;"\\]|--|\/\*|(?<![\w$\x80-\xff])(?:[eE]'|\$(?:[A-Za-z_\x80-\xff][\w\x80-\xff]*)?\$)|'/g;
const ROWS_FOLLOW = /^\\?copy\b(?:"[^"]*"|[^'"])*\bfrom\s+stdin\b/i;
const END_OF_ROWS = /(?<=^|\n)\\\.\r?(?:\n|$)/;

/** Splits a script as psql does. It holds no more than one statement, so that memory does not grow with the file. */
export class SqlPieces {
  private partialLine = '';
  private statement = '';
  private spans: Span[] = [];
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
      if (token === '--') this.addComment(text);
      else {
        // A statement that ends in a command, such as \gexec, is passed on as it is.
        this.endStatement('other');
        this.add('command', text);
      }
      return index + text.length;
    }
    if (token === ';') {
      this.statement += token;
      this.endStatement();
    } else if (token !== '') {
      this.opened = token;
      this.addQuoted(token, token);
    }
    return index + token.length;
  }

  private readQuoted(lines: string, at: number, opened: string): number {
    const end = this.endOf(opened, lines, at);
    const text = lines.slice(at, end);
    this.addQuoted(text, opened);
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

  /** Blanks, like comments, belong to a statement once it has begun. */
  private addFiller(text: string): void {
    if (this.statement === '') this.add('other', text);
    else this.statement += text;
  }

  private addComment(text: string): void {
    if (this.statement === '') this.add('other', text, [{ kind: 'comment', from: 0, to: text.length }]);
    else this.addSpan('comment', text);
  }

  private addQuoted(text: string, opened: string): void {
    if (opened === '/*') this.addComment(text);
    else this.addSpan(opened === '"' ? 'name' : 'string', text);
  }

  private addSpan(kind: Span['kind'], text: string): void {
    const from = this.statement.length;
    const last = this.spans.at(-1);
    this.statement += text;
    if (last?.kind === kind && last.to === from) last.to = this.statement.length;
    else this.spans.push({ kind, from, to: this.statement.length });
  }

  private endStatement(kind: Piece['kind'] = 'statement'): void {
    this.add(kind, this.statement, this.spans);
    this.statement = '';
    this.spans = [];
  }

  private add(kind: Piece['kind'], text: string, spans: readonly Span[] = []): void {
    if (text === '') return;
    this.pieces.push(spans.length === 0 ? { kind, text } : { kind, text, spans });
    if (kind !== 'other') this.isInRows = ROWS_FOLLOW.test(text);
  }
}
