import { formatStamp } from '../../../core/harness-version.js';
import type { RunResult } from '../../judge/run-result.js';
import { duration, VERDICT_LABELS, formatProfile, formatVersions } from '../format.js';
import { anchorOf } from './checks.js';
import { markup, NOTHING, type Markup } from './escape.js';
import { withCode } from './parts.js';
import { tellingBugs } from '../known-bugs.js';

/** The verdict, the run that it belongs to, and the command that reproduces it. */
export function head(result: RunResult, reproduce: string): Markup {
  return markup`<header>
    <p>
      <span class="verdict ${result.verdict}">${VERDICT_LABELS[result.verdict]}</span><b>${result.scenario}</b>
      <span class="soft">${result.title}${result.reference === null ? '' : ` (${result.reference})`}</span>
    </p>
    <h1>${unbroken(result.headline)}</h1>
    ${
      result.cause === null
        ? NOTHING
        : markup`<p class="cause ${result.verdict}">
            <span><b>Cause.</b> ${result.cause} ${causeLinks(result)}</span>
          </p>`
    }
    ${tellingBugs(result).map((text) => markup`<p>${withCode(text)}</p>`)}${result.act ? markup`<p><b>On call.</b> ${withCode(result.act)}</p>` : NOTHING}
    <p class="soft">
      ${formatVersions(result.versions)} · ${formatProfile(result)} · seed ${result.seed} ·
      ${result.startedAt.replace('T', ' ').replace(/(\.\d+)?Z$/, ' UTC')} · took ${duration(result.durationMs)}${formatStamp(
        result,
      )
        .map((text) => ` · ${text}`)
        .join('')}
    </p>
    <pre>${reproduce}</pre>
  </header> `;
}

/** The text with each number and its unit on one line. */
function unbroken(text: string): string {
  return text.replace(/(?<=\d) (?=(?:ms|s|min|h|%)(?!\p{L}))/gu, '\u00a0');
}

/** Links from the verdict to the checks that decided it. */
function causeLinks({ checks }: RunResult): Markup {
  const open = checks.filter(({ verdict }) => verdict !== 'pass');
  return markup`${open.map((check) => markup`<a href="#${anchorOf(check)}">${check.name}</a> `)}`;
}
