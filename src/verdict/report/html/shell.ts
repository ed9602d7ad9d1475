import { Markup, markup } from './escape.js';
import { STYLE } from './style.js';

/** A whole page. Its policy allows neither network nor scripts. `style` is our own CSS, in addition to the base style. */
export function shell(title: string, body: Markup, style = ''): string {
  return markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${title} – patroni-chaos</title><style>${new Markup(STYLE + style)}</style></head>
<body><main>
${body}
</main></body></html>
`.text;
}
