/** Errors of the HTTP client, and descriptions of them that reveal nothing of the request, which may hold secrets. */

/** A failure that this client detected itself, such as a timeout. The message can be shown to users. */
export class HttpClientError extends Error {}

/** Explanations of the error codes of TLS. */
const MEANINGS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'its certificate has expired',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet; or the clock of this machine is wrong',
  CERT_TOO_WEAK: 'its certificate relies on MD5, SHA-1 or an RSA key below 1,024 bits',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'no known authority has signed its certificate',
  INVALID_PURPOSE: 'the key usage of its certificate does not allow a TLS server',
  SELF_SIGNED_CERT_IN_CHAIN: 'no known authority has signed its certificate',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'no known authority has signed its certificate',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    'it does not send the certificates between its own and an authority',
  ERR_TLS_CERT_ALTNAME_INVALID: 'its certificate is for another host name',
  ERR_SSL_UNSUPPORTED_PROTOCOL:
    'it only has an older version of TLS; see min_version of tls_config',
  ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION:
    'it refuses our versions of TLS; see min_version and max_version of tls_config',
  ERR_SSL_WRONG_VERSION_NUMBER: 'it does not answer with TLS; is it http?',
};

/**
 * Describes an error for users: the message of an {@link HttpClientError}, the system's error code, or else the name of
 * the error.
 */
export function problemOf(error: unknown): string {
  if (!(error instanceof Error)) return 'failed';
  if (error instanceof HttpClientError) return error.message;
  const code = (error as NodeJS.ErrnoException).code;
  if (typeof code !== 'string') return error.name;
  const meaning = MEANINGS[code];
  return meaning === undefined ? code : `${code}: ${meaning}`;
}
