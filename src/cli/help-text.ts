const USUAL_CODES = { 3: 'environment or harness error', 64: 'bad usage or bad file', 130: 'interrupted' };

/** The exit codes at the end of a help, one on each line. `shared` are those that most commands have. */
export function formatExitCodes(own: Record<number, string>, shared: Record<number, string> = USUAL_CODES): string {
  const lines = Object.entries({ ...shared, ...own }).map(([code, meaning]) => `  ${code.padEnd(4)} ${meaning}`);
  return ['', 'Exit codes:', ...lines].join('\n');
}

/** The examples at the end of a help: the arguments of each, by its purpose. */
export function formatExamples(examples: Record<string, string>): string {
  const lines = Object.entries(examples).map(([purpose, args]) => `  # ${purpose}\n  patroni-chaos ${args}`);
  return ['', 'Examples:', ...lines].join('\n');
}
