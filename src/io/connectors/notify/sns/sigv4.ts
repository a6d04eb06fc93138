/** Signs a request to AWS with Signature Version 4. */

import { createHash, createHmac } from 'node:crypto';
import { compareStrings } from '#state/store/compare-strings.ts';

export interface AwsCredentials {
  readonly accessKey: string;
  readonly secretKey: string;
  /** The session token of temporary credentials. Empty for permanent credentials. */
  readonly sessionToken: string;
}

export interface SignedRequest {
  readonly method: string;
  readonly url: URL;
  /** The headers to sign, with lower-case names. `host` is signed automatically. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

export interface SigningScope {
  readonly region: string;
  /** The name of the AWS service, such as `sns`. */
  readonly service: string;
  /**
   * The time of the request in epoch milliseconds. AWS rejects a request whose time is off by more than a few minutes.
   */
  readonly atMs: number;
}

const ALGORITHM = 'AWS4-HMAC-SHA256';

/** Returns the request's headers with the date, the session token and the signature added. */
export function signed(
  { method, url, headers, body }: SignedRequest,
  { accessKey, secretKey, sessionToken }: AwsCredentials,
  { region, service, atMs }: SigningScope,
): Readonly<Record<string, string>> {
  const time = new Date(atMs).toISOString().replace(/[-:]|\.\d+/g, '');
  const day = time.slice(0, 8);
  const all: Record<string, string> = {
    ...headers,
    'x-amz-date': time,
    ...(sessionToken === '' ? {} : { 'x-amz-security-token': sessionToken }),
  };
  const signedHeaders = Object.entries({ ...all, host: url.host }).sort(([a], [b]) =>
    compareStrings(a, b),
  );
  const names = signedHeaders.map(([name]) => name).join(';');
  const canonical = [
    method,
    url.pathname,
    canonicalQuery(url.searchParams),
    ...signedHeaders.map(([name, value]) => `${name}:${value.trim().replace(/ +/g, ' ')}`),
    '',
    names,
    sha256(body),
  ].join('\n');
  const scope = `${day}/${region}/${service}/aws4_request`;
  const toSign = [ALGORITHM, time, scope, sha256(Buffer.from(canonical))].join('\n');
  const key = [day, region, service, 'aws4_request'].reduce<string | Buffer>(
    (previous, part) => createHmac('sha256', previous).update(part).digest(),
    `AWS4${secretKey}`,
  );
  const signature = createHmac('sha256', key).update(toSign).digest('hex');
  const authorization = `${ALGORITHM} Credential=${accessKey}/${scope}, SignedHeaders=${names}, Signature=${signature}`;
  return { ...all, authorization };
}

function canonicalQuery(parameters: URLSearchParams): string {
  return [...parameters]
    .map((pair) => pair.map(awsEncode).join('='))
    .sort()
    .join('&');
}

/** Percent-encodes a string as AWS requires: every character except letters, digits and `-_.~`. */
export function awsEncode(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

function sha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
