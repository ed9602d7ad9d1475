import { basename, dirname, sep } from 'node:path';
import { hasStatements, placeholderIn } from '../../../cluster/source/placeholders.js';
import { saySame, withoutComments } from '../../file-forms.js';
import { raiseDoubt, type Found, type Leave } from './file-list.js';

/**
 * Files that a program does not run as they are, with the endings of their names. The likeliest source comes first.
 * A runbook leaves `*.before-ID` and `*.after-ID`, and keepalived.conf.backup is the file of the backup host.
 */
const DRAFTS: readonly [why: string, ending: RegExp][] = [
  ['a template', /(\.(j2|jinja2?|c?tmpl|tpl|tftpl|template|erb|epp|in))+$|[.-]template(?=\.\w+$)/],
  ['an example', /[._-](example|sample|dist)$|(^|[._-])(example|sample)(?=\.\w+$)/],
  [
    'a backup',
    /(\.(bak|(?<!keepalived\.conf\.)backup|(before|after)-\w+|old|orig|save|rej|swp|rpm(new|save)|(dpkg|ucf)-\w+|\d{6}[\d_-]*)|(\.\d+\.[\d@:-]+)?~)$/,
  ],
];
const WITH_STATEMENTS = 'a template with loops or conditions; give the rendered file';

/** The name of the file that a template, an example or a backup stands for. */
export function plainName(path: string): string {
  return DRAFTS.reduceRight((name, [, ending]) => name.replace(ending, ''), basename(path).toLowerCase());
}

/** Why a file is not what a program runs; undefined if it is. `below`: its path below the folder that was named. */
export function draftOf({ path, text, below }: Pick<Found, 'path' | 'text'> & { below: string }): string | undefined {
  if (hasStatements(text)) return WITH_STATEMENTS;
  const isAmongTemplates = dirname(below).split(sep).includes('templates') && /\{\{|<%=/.test(text);
  return isAmongTemplates ? 'a template' : DRAFTS.find(([, ending]) => ending.test(basename(path).toLowerCase()))?.[0];
}

/** Whether a file is a template without a placeholder, so that every host gets it as it is. */
export function isPlainTemplate({ draft, text }: { draft: string | undefined; text: string }): boolean {
  return draft === 'a template' && placeholderIn(withoutComments(text)) === undefined;
}

/**
 * The files of one kind that a program runs. Without any, its likeliest drafts stand in for them: those that were named,
 * and those that `takes` allows. A reader refuses a template with statements, so that is taken only if it was named.
 */
export function withoutDrafts<File extends Found & { kind: string; draft: string | undefined }>(
  files: readonly File[],
  takes: 'drafts' | 'plain-templates' | 'named',
  leave: Leave,
): File[] {
  const ranks = [undefined, ...DRAFTS.map(([why]) => why), WITH_STATEMENTS];
  const isAllowed = (file: File): boolean =>
    takes === 'drafts' ? ranks.indexOf(file.draft) <= 2 : takes === 'plain-templates' && isPlainTemplate(file);
  const mayBeTaken = (file: File): boolean => file.draft === undefined || file.isNamed || isAllowed(file);
  const best = ranks.findIndex((rank) => files.some((one) => one.draft === rank && mayBeTaken(one)));
  const taken = files.filter((one) => ranks.indexOf(one.draft) === best && mayBeTaken(one));
  for (const { path, kind, text, draft = '' } of files.filter((file) => !taken.includes(file))) {
    const mayCount =
      draft.startsWith('a template') && kind !== 'envFile' && !taken.some((one) => saySame(one.text, text));
    const canBeNamed = best !== 0 && draft !== WITH_STATEMENTS;
    leave({ path }, draft, mayCount ? { ...raiseDoubt(kind), ...(canBeNamed && { file: path }) } : undefined);
  }
  return taken;
}

/** Returns the file of which this one is an old copy, as patroni-old.yml or old/patroni.yml is of patroni.yml. */
export function nameOriginal(path: string): string {
  return path.replace(
    /(?<=^|\/)(old|bak|archive)[-_/](?=[^/]*$)|([-_. ]+(old|bak|orig(inal)?|copy|prev(ious)?|(?<!keepalived.)backup|\d{4}-?\d\d-?\d\d) ?\d*| \(\d\))(?=\.\w+$)/i,
    '',
  );
}
