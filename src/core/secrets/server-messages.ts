import { HIDDEN } from './hidden.js';

/**
 * Cuts PostgreSQL's messages where they may quote a statement or a value. We know those places only in English, so a
 * message in another language keeps no more than its first words, and a level that we do not know keeps nothing.
 */

/** Without STATEMENT, QUERY and CONTEXT, which have nothing but a statement. */
const ENGLISH_LEVEL = /^(?:DEBUG\d?|INFO|NOTICE|LOG|WARNING|ERROR|FATAL|PANIC|DETAIL|HINT|LOCATION)$/;
/** Translations of LOG, WARNING, ERROR, FATAL and PANIC. Such a line begins with words of the server. */
const TRANSLATED_LEVEL =
  /^(?:WARNUNG|FEHLER|PANIK|ATTENTION|ERREUR|ERRORE|FATALE|ATTENZIONE|LOGG|FEL|СООБЩЕНИЕ|ПРЕДУПРЕЖДЕНИЕ|ОШИБКА|ВАЖНО|ПАНИКА|日志|警告|错误|致命错误)$/;
/** Words that no translation has. */
const ENGLISH =
  /\b(?:the|of|to|for|from|with|at|by|is|are|was|has|have|^no(?! se )|not|does|than|only|too|out|already|violates|shutdown|syntax|\w*command|cannot|could|must|\w{2,}(?:ing|ed)|starts?|complete|duration|disconnection|connection|automatic|invalid|temporary|restartpoint|parameters|statement|execute|parse|bind|usage|point|WAL|AUDIT|pgaudit|Key|Version)\b/i;
const FOREIGN_QUOTE = /[«»„“”「]/;
/** The words before anything that is quoted, listed or assigned. */
const FIRST_WORDS = /^[^:："'«»„“”「(（=$]*[:：]? ?/;
/** In an error that answers a client, a text in double quotes is a value unless one of these words says what it names. */
const BEFORE_NAME =
  /(?:\b(?:relation|table|view|column|constraint|index|sequence|schema|database|role|user|function|type|extension|slot|publication|subscription|parameter|file|directory|library|statement|cursor|portal|savepoint|tablespace|trigger|server|program|module|plugin|at|host)|command) $/;
const PARAMETER_NAME = /^"[a-z]+(?:_[a-z]+)+"$/;
/** The detail of a client's error has its row. Only that of a failed command, and the columns of a key, are known. */
const KNOWN_DETAIL = /^(?:The failed \w+ command was: |Key \([^=]*\)=\[hidden\]$)/;
const DETAIL_VALUE = /(?:["'(]|(?<=: )(?!\d)).*/s;
/** A row of logical replication, which the server's own messages have too. */
const ROW = /((?:\) ?= ?|\b(?:row|tuple|contains|identity(?: full)?) ))\(.*/s;
/** What PostgreSQL, pgaudit and auto_explain put before a statement or its values. */
const STATEMENT =
  /(\b(?:statement|STATEMENT|QUERY|CONTEXT|AUDIT|[Pp]arameters|Query Text|process was running|(?:execute(?! command ")|parse|(?<!could not )bind) [^:]{1,80}): |\bLINE \d+: |Failing row contains |\bKey \([^=]*\)=).*/s;
/** Where PostgreSQL quotes a value, and not a name. A number and a toggle are no secret. */
const VALUE = /((?::|near|value) )(?!"(?:\d{1,6}[a-zA-Z]{0,3}|on|off)"$)".*|(?<!\w)'.*|\$[A-Za-z_]*\$.*/s;

/**
 * Returns a message without what it may quote. `isOfClient`: it is, or belongs to, the answer to a statement.
 * `isKnown`: the caller has recognized it as an English message.
 */
export function cutServerMessage(level: string, message: string, isOfClient: boolean, isKnown = false): string {
  if (message === '') return message;
  if (!ENGLISH_LEVEL.test(level)) return TRANSLATED_LEVEL.test(level) ? keepFirstWords(message) : HIDDEN;
  // With log_error_verbosity = verbose, the SQLSTATE comes first.
  const [, code, rest = ''] = /^((?=\w*\d)[\dA-Z]{5}: )(.*)/s.exec(message) ?? [];
  if (code !== undefined) return code + cutServerMessage(level, rest, isOfClient, isKnown);
  if (!isEnglish(message, isKnown)) return keepFirstWords(message);
  const text = message.replace(ROW, `$1${HIDDEN}`).replace(STATEMENT, `$1${HIDDEN}`);
  if (!isOfClient || KNOWN_DETAIL.test(text)) return text;
  if (level === 'DETAIL' || level === 'HINT') return text.replace(DETAIL_VALUE, HIDDEN);
  return cutAtUnknownQuote(text.replace(VALUE, `$1${HIDDEN}`));
}

/** Whether a message of PostgreSQL can begin with this level, in a language that we know. */
export function isServerLevel(level: string): boolean {
  return ENGLISH_LEVEL.test(level) || TRANSLATED_LEVEL.test(level);
}

function cutAtUnknownQuote(text: string): string {
  const value = [...text.matchAll(/"[^"]*"?/g)].find(
    ({ 0: quote, index }) => !BEFORE_NAME.test(text.slice(0, index)) && !PARAMETER_NAME.test(quote),
  );
  return value ? text.slice(0, value.index) + HIDDEN : text;
}

function isEnglish(message: string, isKnown: boolean): boolean {
  const [start = ''] = message.replaceAll(/"[^"]*"|\([^)]*\)|'.*/gs, '').split(/: /);
  return !FOREIGN_QUOTE.test(message) && (isKnown || ENGLISH.test(start));
}

function keepFirstWords(message: string): string {
  const [start = ''] = FIRST_WORDS.exec(message) ?? [];
  return start === message ? message : start + HIDDEN;
}
