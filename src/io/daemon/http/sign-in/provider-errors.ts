/** Turns an error of `openid-client` into words that say which step of a sign-in has failed, why, and what would help. */

import { isObject } from '#base/lib/text/json-values.ts';

/** The most characters of an error of the provider that are shown and logged. */
const REASON_LENGTH_MAX = 400;

/** What to do about an error code of OAuth. */
const ADVICE: Readonly<Record<string, string>> = {
  invalid_scope:
    'Allow the client these OAuth scopes at the provider, or list the allowed scopes in oidc.scopes.',
  access_denied:
    'If you did not cancel the sign-in, ask an administrator to assign you to this application at the provider.',
  invalid_grant:
    'Try again. If it fails again, check that the redirect URI at the provider is --external-url followed by /login/callback.',
};

/** The claims of an ID token that a wrong clock makes invalid. */
const TIME_CLAIMS: readonly unknown[] = ['exp', 'iat', 'nbf'];

/** A failed step of a sign-in. Its message and its advice can be shown to the user, and have no token. */
export class ProviderError extends Error {
  /** What an administrator can do, or null if the message is all that is known. */
  readonly advice: string | null;

  constructor(message: string, advice: string | null = null) {
    super(message);
    this.advice = advice;
  }
}

/** The provider has refused a part of the request, and a new round at the provider can do without that part. */
export class AnotherRound extends Error {
  /** The value of `refused` for the attempt of the new round. */
  readonly refused: readonly string[];

  constructor(message: string, refused: readonly string[]) {
    super(message);
    this.refused = refused;
  }
}

interface OAuthError {
  readonly error?: unknown;
  readonly error_description?: unknown;
}

/** Returns the provider's error code and description, from the body, the callback or the header `WWW-Authenticate`. */
export function oauthErrorOf(error: unknown): OAuthError {
  if (!(error instanceof Error)) return {};
  const challenge: unknown = Array.isArray(error.cause) ? error.cause[0] : undefined;
  return isObject(challenge) && isObject(challenge['parameters'])
    ? challenge['parameters']
    : (error as OAuthError);
}

/** Returns the HTTP status with which the provider has refused a request, or undefined for any other error. */
export function statusOf(error: unknown): number | undefined {
  if (!(error instanceof Error)) return undefined;
  if (error.cause instanceof Response) return error.cause.status;
  return 'status' in error && typeof error.status === 'number' ? error.status : undefined;
}

/**
 * Describes an error. The library's outer message is often generic, so the innermost message is used, or else the
 * provider's own words. `secrets` are removed, because a provider may quote the token or the secret that it refuses.
 */
export function reasonOf(error: unknown, secrets: readonly string[] = []): string {
  if (!(error instanceof Error)) return 'unknown error';
  if (error.cause instanceof Error) return reasonOf(error.cause, secrets);
  const { error: code, error_description: description } = oauthErrorOf(error);
  const status = statusOf(error);
  const parts = [
    typeof code === 'string' ? undefined : error.message,
    status === undefined ? undefined : `status ${status}`,
    code,
    description,
  ].filter((each) => typeof each === 'string');
  return secrets
    .filter((secret) => secret !== '')
    .reduce((text, secret) => text.replaceAll(secret, '…'), parts.join(': '))
    .slice(0, REASON_LENGTH_MAX)
    .replace(/\.$/, '');
}

/** Returns what an administrator can do about an error, or null if nothing is known. */
export function adviceFor(error: unknown): string | null {
  if (!(error instanceof Error)) return null;
  if (error.cause instanceof Error) return adviceFor(error.cause);
  if (isObject(error.cause) && TIME_CLAIMS.includes(error.cause['claim'])) {
    return 'Check the clocks of this member and of the provider. They may differ by 30 seconds.';
  }
  const { error: code } = oauthErrorOf(error);
  return typeof code === 'string' && Object.hasOwn(ADVICE, code) ? (ADVICE[code] ?? null) : null;
}
