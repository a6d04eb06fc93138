/** Removes the credentials from the URLs that a sender names. A monitored URL often has the password of the probe. */

/** Matches `://` and what follows it, up to a character that ends a URL in a text. JSON may escape the slashes. */
const URL_REST = /(:\\?\/\\?\/)([^\s"<>]+?)(?=[\s"<>]|:\\?\/\\?\/|$)/g;
/** Matches a user with a password at the start of a URL's rest. The password may contain `@`. */
const USER_AND_PASSWORD = /^[^/?#:[]*:(?:(?!\d+[,;)])[^/?#]*@|(?!\d+\b)[^@]*@)/;
/** Matches a user without a password. In an HTTP URL that user is a token, but `ssh://git@host` has no secret. */
const TOKEN = /^[\w.~%+=-]+@/;
/** Matches the credentials of a URL that is escaped as a parameter of another URL. */
const ESCAPED_CREDENTIALS = /(%3A%2F%2F)(?:(?!%2F)[^\s&"]){1,512}%40/gi;

/** Returns a text without the user and the password of each URL in it. */
export function withoutUrlCredentials(text: string): string {
  const rest = text.includes('%40') ? text.replace(ESCAPED_CREDENTIALS, '$1') : text;
  if (!rest.includes('@')) return rest;
  return rest.replace(URL_REST, (_, slashes: string, url: string, at: number) => {
    const isHttp = /https?$/i.test(rest.slice(Math.max(0, at - 5), at));
    const withoutPassword = url.replace(USER_AND_PASSWORD, '');
    return slashes + (isHttp ? withoutPassword.replace(TOKEN, '') : withoutPassword);
  });
}

/** Returns a valid URL without its user and password, whatever characters they have. */
export function urlWithoutCredentials(text: string): string {
  const url = new URL(text);
  if (url.username + url.password === '') return text;
  [url.username, url.password] = ['', ''];
  return url.href;
}

const SECRET_PARAMETER =
  /([?&](?:[\w-]{0,32}(?:token|key|secret|password|passwd|signature)|sig|auth|pass|pwd)=)[^&#]+/gi;

/** Empties the parameters of a monitored URL whose names say that they are secrets, such as `api_key`. */
export function withoutSecretParameters(url: string): string {
  return url.replace(SECRET_PARAMETER, '$1');
}
