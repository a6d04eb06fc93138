/** Finds the parts of a URL that must be redacted from messages. */

/** A shorter path segment is taken to be a word, such as `services`, and not a token. */
const TOKEN_LENGTH_MIN = 8;

/** Returns the secret parts of a URL: everything except its scheme, host and port. */
export function secretsOfUrl(url: URL): readonly string[] {
  const { pathname, search, searchParams } = url;
  const segments = pathname.split('/').filter((segment) => segment.length >= TOKEN_LENGTH_MIN);
  const values = [...searchParams.values()].filter((value) => !/^(?:true|false)$/.test(value));
  const parts = [pathname + search, pathname, ...segments, ...values];
  return [...parts, ...parts.map(decodedPart), ...secretsOfUser(url)];
}

/**
 * Returns the user and password of a URL in each form in which they may be quoted: encoded, decoded, and as
 * `user:password`.
 */
export function secretsOfUser({ username, password }: URL): readonly string[] {
  const [user, secret] = [decodedPart(username), decodedPart(password)];
  return [username, password, user, secret, `${user}:${secret}`];
}

function decodedPart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
