/** A word quoted for a POSIX shell, only where necessary. */
export function shellQuoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Options as a command line has them: `{ sshConfig: 'a b', keep: true }` is `--ssh-config 'a b' --keep`. */
export function formatFlags(
  options: Readonly<Record<string, string | boolean | undefined | readonly string[]>>,
): string {
  const words = Object.entries(options).flatMap(([name, values = false]) => {
    const flag = `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (typeof values === 'boolean') return values ? [flag] : [];
    return [values].flat().map((value) => `${flag} ${shellQuoted(value)}`);
  });
  return words.join(' ');
}
