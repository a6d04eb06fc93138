/**
 * Sends the AWS SDK's requests to STS and SSO through Tocsin's HTTP client, so that they behave like all other
 * connections. They use the receiver's proxy and TLS settings, but not its headers.
 */

import { HttpClientError } from '#base/http-client/errors.ts';
import { exchange } from '#base/http-client/exchange.ts';
import { blankOut } from '#base/http-client/redaction.ts';
import { readHttpSettings } from '#base/http-client/settings.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Clock } from '#base/ports/system.ts';
import type { HttpConfig } from '#base/schema/http-config.ts';

interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Record<string, string>;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

interface SdkResponse {
  readonly statusCode: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

/** The maximum size of a response. Credentials take only a few kilobytes. */
const BODY_BYTES_MAX = 256 * 1024;

/** Returns the `requestHandler` for the SDK's clients. Throws `UnusableSetting`. */
export async function sdkRequests(
  config: HttpConfig,
  clock: Clock,
  signal: Cancellation,
): Promise<{ handle(request: SdkRequest): Promise<{ response: SdkResponse }> }> {
  const { route } = await readHttpSettings(config);
  const options = { route, bodyBytesMax: BODY_BYTES_MAX, restMsMax: Infinity };
  return {
    handle: async ({ method, protocol, hostname, port, path, query, ...request }) => {
      const url = new URL(`${protocol}//${hostname}${port === undefined ? '' : `:${port}`}${path}`);
      url.search = new URLSearchParams(query).toString();
      const body = request.body === undefined ? null : Buffer.from(request.body);
      const headers = Object.fromEntries(
        Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), value]),
      );
      const exchanged = await exchange({ url, method, headers, body }, options, { clock }, signal);
      if (exchanged.kind !== 'response') {
        const problem = exchanged.kind === 'unreadable' ? 'it answers no HTTP' : exchanged.problem;
        throw new HttpClientError(`cannot reach ${url.host}: ${problem}`);
      }
      const { response } = exchanged;
      const text = response.body.toString();
      // Redact tokens from an error response, because its text ends up in the outcome's detail.
      const shown = response.status < 300 ? text : blankOut(text, tokensOf(headers, body));
      return {
        response: {
          statusCode: response.status,
          headers: Object.fromEntries(
            [...response.headers].map(([name, all]) => [name, all.join()]),
          ),
          body: Buffer.from(shown),
        },
      };
    },
  };
}

function tokensOf(headers: SdkRequest['headers'], body: Buffer | null): readonly string[] {
  return [...Object.entries(headers), ...new URLSearchParams(body?.toString())]
    .filter(([name]) => /token$/i.test(name))
    .map(([, value]) => value);
}
