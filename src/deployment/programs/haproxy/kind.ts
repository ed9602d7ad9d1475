import type { ProgramKind, Sample } from '../../program-kind.js';
import { collectHaproxy } from './collect.js';
import { editHaproxy } from './edit.js';
import { translateHaproxy } from './translate.js';
import { HAPROXY, hasForm } from '../../file-forms.js';

const HAPROXY_SECTION = /^[ \t]*(global|defaults( +\S+)*|(listen|frontend|backend)[ \t]+[^\s=]\S*.*)[ \t]*(#.*)?$/m;
const HAPROXY_LINE = /^[ \t]*(bind|server(-template)?|default_backend|maxconn|timeout|mode|stats|daemon|log)\b(?!:)/m;
const NGINX_LINE = /^[ \t]*listen[ \t][^#\n]*;/m;

export const HAPROXY_KIND: ProgramKind = {
  name: 'haproxy',
  detect: isHaproxyFile,
  collect: collectHaproxy,
  edit: editHaproxy,
  translate: ({ haproxy }, findings) => translateHaproxy(haproxy, findings),
};

function isHaproxyFile({ name, text }: Sample): boolean {
  return (
    HAPROXY_SECTION.test(text) && HAPROXY_LINE.test(text) && !NGINX_LINE.test(text) && hasForm(HAPROXY, name, text)
  );
}
