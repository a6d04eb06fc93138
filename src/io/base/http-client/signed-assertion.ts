/**
 * Creates the signed JWT with which an OAuth 2 client authenticates without a client secret (RFC 7523, section 2.1).
 * The claims and defaults are the same as in prometheus/common.
 */

import { createPrivateKey, createSign, randomUUID } from 'node:crypto';
import { UnusableSetting } from '../lib/secret-files.ts';
import type { HttpConfig } from '../schema/http-config.ts';

/** Seconds for which the server may accept an assertion. */
const LASTS_S = 600;

type Claims = Omit<NonNullable<HttpConfig['oauth2']>, 'tls_config'>;

/** Returns the JWT. Throws {@link UnusableSetting} unless `key` is an RSA key in PEM. */
export function signedAssertion(config: Claims, key: string, nowMs: number): string {
  const { client_certificate_key_id: kid = '', signature_algorithm: given } = config;
  const alg = given || 'RS256';
  const issuedAt = Math.floor(nowMs / 1_000);
  const scopes = config.scopes ?? [];
  const claims = {
    iss: config.iss || config.client_id,
    sub: config.client_id,
    jti: randomUUID(),
    aud: config.audience || config.token_url,
    iat: issuedAt,
    exp: issuedAt + LASTS_S,
    ...(scopes.length > 0 ? { scope: scopes.join(' ') } : {}),
    ...config.claims,
  };
  const header = { alg, typ: 'JWT', ...(kid === '' ? {} : { kid }) };
  const signed = [header, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  try {
    const privateKey = createPrivateKey(key);
    const signer = createSign(`RSA-SHA${alg.slice(2)}`).update(signed);
    if (privateKey.asymmetricKeyType === 'rsa')
      return `${signed}.${signer.sign(privateKey, 'base64url')}`;
  } catch {
    // The error of OpenSSL is dropped, because it may quote a part of the key.
  }
  throw new UnusableSetting('oauth2.client_certificate_key: is no RSA key in PEM');
}
