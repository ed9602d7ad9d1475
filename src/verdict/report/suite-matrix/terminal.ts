import { formatStamp } from '../../../core/harness-version.js';
import { formatVersions } from '../format.js';
import { cell, clip, colorsFor, paragraph } from '../terminal/text.js';
import { CHANGED, FACTS, headlineOf, LEGEND, type Fact, type MatrixRun, type SuiteMatrix } from './matrix.js';

const SUITE_WIDTH = 10;
/** Columns of a fact: the longest usual value, and a space. */
const FACT_WIDTH = 15;

/** Renders the matrix for a terminal: a block for each scenario, a line for each Debian release. */
export function renderMatrixText(matrix: SuiteMatrix, { width, color }: { width: number; color: boolean }): string {
  const { bold, dim } = colorsFor(color);
  const line = (suite: string, texts: readonly string[]) =>
    `  ${[cell(suite, SUITE_WIDTH), ...texts.map((text) => cell(text, FACT_WIDTH))].join('')}`.trimEnd();
  const blocks = matrix.rows.map(({ scenario, title, runs }) => [
    `${bold(scenario)}  ${clip(title, width - scenario.length - 2)}`,
    ...runs.flatMap((run) => (run ? [...factLine(run, line), ...noteLines(run, width)] : [])),
    '',
  ]);
  const versions = matrix.suites.flatMap(({ suite, versions }) =>
    paragraph(`${suite}: ${versions ? formatVersions(versions) : 'not run'}`, width, 2),
  );
  versions.push(...formatStamp(matrix).flatMap((text) => paragraph(text, width, 2)));
  const head = [...paragraph(headlineOf(matrix), width, 0), '', dim(line('', FACTS))];
  return `${[...head, ...blocks.flat(), ...versions, ...paragraph(LEGEND, width, 2)].join('\n')}\n`;
}

function factLine({ suite, facts }: MatrixRun, line: (suite: string, texts: readonly string[]) => string): string[] {
  return [line(suite, facts.map(factText))];
}

function factText({ value, changed }: Fact): string {
  return changed ? `${CHANGED} ${value}` : value;
}

/** Why the run did not pass, and its host where others had another one. */
function noteLines({ run, host }: MatrixRun, width: number): string[] {
  const notes = [run.result.cause ?? [], host === undefined ? [] : `host ${host}`].flat();
  return notes.flatMap((note) => paragraph(note, width, 2 + SUITE_WIDTH));
}
