/** Signs a request to AWS with Signature Version 4. The packages of AWS are loaded on first use. */

import { parse } from 'node:querystring';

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

/** Returns the request's headers with the date, the session token and the signature added. */
export async function signed(
  { method, url, headers, body }: SignedRequest,
  { accessKey, secretKey, sessionToken }: AwsCredentials,
  { region, service, atMs }: SigningScope,
): Promise<Readonly<Record<string, string>>> {
  const { Hash } = await import('@smithy/core/serde');
  const { SignatureV4 } = await import('@smithy/signature-v4');
  const signer = new SignatureV4({
    credentials: { accessKeyId: accessKey, secretAccessKey: secretKey, sessionToken },
    region,
    service,
    sha256: Hash.bind(null, 'sha256'),
    // Only S3 wants the hash of the body in a header.
    applyChecksum: false,
  });
  const { host, hostname, pathname: path, protocol } = url;
  const query = parse(url.search.slice(1)) as Record<string, string | string[]>;
  const request = { method, protocol, hostname, path, query, headers: { ...headers, host }, body };
  const result = await signer.sign(request, { signingDate: new Date(atMs) });
  // The HTTP client adds the host itself.
  const { host: _host, ...others } = result.headers;
  return others;
}
