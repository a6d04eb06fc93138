/** Reads the header `Authorization` of a request. */

/**
 * Splits an `Authorization` header into its scheme and its credentials.
 *
 * A single regular expression is avoided on purpose. Any unauthenticated client can send this header, and with
 * thousands of spaces the match would take a third of a second.
 */
export function schemeAndCredentials(header: string): readonly [string, string] {
  const text = header.trim();
  const end = text.search(/\s/);
  return end < 0 ? [text, ''] : [text.slice(0, end), text.slice(end).trim()];
}

export interface BasicCredentials {
  readonly name: string;
  readonly password: string;
}

/** Decodes the credentials of basic authentication. Returns null if they lack the colon between name and password. */
function basicCredentials(credentials: string): BasicCredentials | null {
  const text = Buffer.from(credentials, 'base64').toString('utf8');
  const colon = text.indexOf(':');
  return colon < 0 ? null : { name: text.slice(0, colon), password: text.slice(colon + 1) };
}

interface Authorization {
  /** The scheme in lower case, or '' without the header. */
  readonly scheme: string;
  /** Null for another scheme, and for malformed credentials. */
  readonly basic: BasicCredentials | null;
  /**
   * The part of the header that may be a token, or null if there is no such part. Many senders can send only a user and a
   * password, so a token can also be the password of any user name.
   */
  readonly token: string | null;
}

export function readAuthorization(header = ''): Authorization {
  const [written, credentials] = schemeAndCredentials(header);
  const scheme = written.toLowerCase();
  const basic = scheme === 'basic' ? basicCredentials(credentials) : null;
  return { scheme, basic, token: scheme === 'bearer' ? credentials : (basic?.password ?? null) };
}
