const NAMES_SECRET = /^-[pPwku]$|pass|pwd|secret|token|key|auth|user/i;
/** Shorter words are hidden only after an option that names a secret. */
const SHORTEST_WORD = 5;

/**
 * What a user's command has printed, without what it may have repeated of its own arguments and variables. Any of them
 * can be a password.
 */
export function maskCommand(output: string, command: string, environment: NodeJS.ProcessEnv = process.env): string {
  const wordsOf = (text: string): string[] => text.match(/[^\s'"=:@;|&()<>]+/g) ?? [];
  const words = wordsOf(command);
  const isSecret = (word: string, index: number): boolean =>
    (index > 0 && word.length >= SHORTEST_WORD) || words.slice(Math.max(0, index - 2), index).some(namesSecret);
  const variables = Object.entries(environment).filter(
    ([name]) => /pass|secret|token/i.test(name) || new RegExp(`\\$\\{?${name.replaceAll(/\W/g, '.')}\\b`).test(command),
  );
  const secrets = [
    ...words.filter(isSecret),
    // As in `-Psecret` and `admin:secret@bmc`.
    ...words.flatMap((word) => /^-[pP](.+)/.exec(word)?.[1] ?? []),
    ...(command.match(/(?<=:)[^\s:@]+(?=@)/g) ?? []),
    ...variables.flatMap(([, value]) => value || []),
  ];
  return secrets.toSorted((a, b) => b.length - a.length).reduce((text, one) => text.replaceAll(one, '***'), output);
}

function namesSecret(word: string): boolean {
  return NAMES_SECRET.test(word);
}
