import { basename } from 'node:path';
import { pathOfVariable, withEnvironment } from '../node-config.js';
import { variablesOf } from '../../../source/env-file.js';
import type { Launch, SourceFile } from '../../../source/source.js';
import { fileSection, mergedSection } from './source.js';
import { Section, type Findings, type Place } from '../../../source/section.js';

/** Tells the files of a launch apart by their names. */
export function classifyFile({ path, deployedAt = path }: SourceFile): 'config' | 'hba' | 'unit' {
  if (/\.(ya?ml|json)(\.\w+)?$/.test(deployedAt)) return 'config';
  if (/hba[^/]*$/.test(deployedAt)) return 'hba';
  return /\.service(\.\w+|\.d\/[^/]+)?$/.test(deployedAt) ? 'unit' : 'config';
}

/** The configuration that a Patroni makes of its files and variables. */
export function nodeSection({ files, env, host }: Pick<Launch, 'files' | 'env' | 'host'>, findings: Findings): Section {
  const texts = files.filter((file) => classifyFile(file) === 'config');
  // Patroni reads this variable only without a file, and then no other.
  const whole = texts.length > 0 ? undefined : env.findLast(({ name }) => name === 'PATRONI_CONFIGURATION');
  if (whole) {
    const { file: path, line, value, isBlock } = whole;
    const origins = value
      .trimEnd()
      .split('\n')
      .map((_text, index) => ({ path, line: isBlock ? line + index : line }));
    const file: SourceFile = host
      ? { path, text: value, origins, renderedBy: 'Compose' }
      : { path, text: '\n'.repeat(line - 1) + value };
    findings.shortenPaths([file]);
    return fileSection(file, env, findings);
  }
  const file = mergedSection(texts, env, findings);
  const settings = env.flatMap((entry) => {
    const path = entry.value === '' ? undefined : pathOfVariable(entry.name);
    return path ? [{ ...entry, path }] : [];
  });
  const locate = (path: readonly string[]): Place => {
    const entry = settings.findLast((one) => path.every((key, index) => one.path[index] === key));
    if (!entry) return texts.length === 0 && path.length > 0 ? locate(path.slice(0, -1)) : file.place(...path);
    return {
      at: `${basename(entry.file)}:${entry.line}`,
      exact: `${entry.file}:${entry.line}:1`,
      isRendered: host !== undefined,
    };
  };
  return new Section(withEnvironment(file.values, variablesOf(env)), locate, findings);
}
