/** The form in which a text has a secret: as it is, in hex, or in base64 at any of the three alignments. */
export function findSecret(text: string, secret: string): string | undefined {
  const inBase64 = [0, 1, 2].map((offset) =>
    Buffer.from(' '.repeat(offset) + secret)
      .toString('base64')
      // The characters at both ends also have bits of the neighbours.
      .slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + secret.length) * 4) / 3)),
  );
  return [secret, Buffer.from(secret).toString('hex'), ...inBase64].find((form) => text.includes(form));
}
