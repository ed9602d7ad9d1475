import { coded, type Block } from '../../verdict/report/document/model.js';
import type { AuditResult } from '../result.js';

/** The lines and commands that would decide the open objectives, each ready to be copied. */
export function questionBlocks({ questions }: Pick<AuditResult, 'questions'>): Block[] {
  if (!questions) return [];
  const { file, lines, commands } = questions;
  const ofCommands = commands.map(({ command, breaksCluster }, index): Block => {
    const start = lines.length + index > 0 ? 'Or let' : 'To decide it, let';
    const text = breaksCluster
      ? `${start} the running cluster tell. This prints a plan, and with \`--allow-faults\` it breaks that cluster:`
      : `${start} the audit read more. This changes nothing:`;
    return [coded(text), { code: [command] }];
  });
  return [lines.length > 0 && [`To decide it, add the true values to ${file}:`, { code: lines }], ...ofCommands];
}
