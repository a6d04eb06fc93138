/** The parts of a URL that no message may show. */

/** Shorter segments of a path are words such as `services`, not tokens. */
const TOKEN_LENGTH_MIN = 8;

/** The parts of a URL that are secret: all but its scheme, host and port. */
export function secretsOfUrl(url: URL): readonly string[] {
  const { pathname, search, searchParams } = url;
  const segments = pathname.split('/').filter((segment) => segment.length >= TOKEN_LENGTH_MIN);
  const values = [...searchParams.values()].filter((value) => !/^(?:true|false)$/.test(value));
  const parts = [pathname + search, pathname, ...segments, ...values];
  return [...parts, ...parts.map(decodedPart), ...secretsOfUser(url)];
}

/** The user and the password of a URL, as they are sent. */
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
