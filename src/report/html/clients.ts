import type { ClientOutcome } from '../../judge/routes/clients.js';
import type { RunResult } from '../../judge/run-result.js';
import { brokenClients, CLIENT_COLUMNS, clientCauses, clientFootnotes, clientRows, CLIENTS_NOTE } from '../clients.js';
import { clientsPicture } from '../svg/clients.js';
import { markup, NOTHING, type Markup } from './escape.js';
import { panel, table } from './parts.js';

/** The clients of a run, the worst first. Nothing for a run without clients. */
export function clients(result: RunResult): Markup {
  if (!result.clients) return NOTHING;
  const columns = CLIENT_COLUMNS.map((title, index) => ({ title, number: index > 0 }));
  const rows = clientRows(result).map((cells) => ({ cells }));
  const notes = [...clientFootnotes(result), CLIENTS_NOTE].map((note) => markup`<p class="legend">${note}</p>`);
  const broken = brokenClients(result).map(
    ({ title, lines }) => markup`<p>${title}</p><pre>${lines.map((line) => markup`${line}\n`)}</pre>`,
  );
  const causes = clientCauses(result).map((text) => markup`<p>${text}</p>`);
  const content = markup`${clientsPicture(result)}${table(columns, rows)}${causes}${broken}${notes}
<details><summary>Drivers, settings and errors</summary>${result.clients.map(particulars)}</details>`;
  return panel('clients', 'Clients', content);
}

function particulars({ name, driver, route, settings, usualError }: ClientOutcome): Markup {
  const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  return markup`<p><b>${name}</b>: ${driver ?? 'a driver'} on route ${route}, with
${set.length === 0 ? 'its defaults' : markup`<code>${set.join(' ')}</code>`}.
${usualError === null ? NOTHING : markup`Most frequent error: <code>${usualError}</code>`}</p>`;
}
