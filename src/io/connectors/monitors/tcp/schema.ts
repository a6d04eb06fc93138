/** The settings of a `tcp` monitor, in the file and as they are stored. */

import { z } from 'zod';
import { bad, good } from '#base/lib/parsed.ts';
import { SECOND_MS } from '#base/lib/time/durations.ts';
import { duration, fields, flag, leaf, maybe } from '#base/schema/fields.ts';
import { tlsConfig } from '#base/schema/http-config.ts';
import type { MonitorSchema } from '../monitor-type.ts';

const ADDRESS = /^(?:\[([\da-f:.]+(?:%[\w.-]+)?)\]|([\p{L}\p{N}_.-]{1,253})):(\d{1,5})$/iu;

/** Splits `HOST:PORT`. Returns null if the string has another form. */
export function endpointOf(text: string): { readonly host: string; readonly port: number } | null {
  const [, ipv6, name, digits] = ADDRESS.exec(text) ?? [];
  const host = ipv6 ?? name;
  const port = Number(digits);
  return host !== undefined && port >= 1 && port <= 65_535 ? { host, port } : null;
}

// The error message does not quote the value, which may be a URL with a password.
const address = leaf((text) =>
  endpointOf(text) === null
    ? bad(
        'is not a host with a port from 1 to 65535',
        "write for example db.example.com:5432, or '[::1]:443'",
      )
    : good(text),
);

const tcpFields = fields({
  address,
  tls: maybe(flag),
  tls_config: maybe(tlsConfig),
  interval: maybe(duration),
  timeout: maybe(duration),
});

export const storedSettings = z.object({
  address: z.string(),
  tls: z.boolean(),
  tls_config: z.custom<Partial<z.infer<typeof tlsConfig>>>().default({}),
});

export const tcpSchema: MonitorSchema<z.infer<typeof tcpFields>> = {
  fields: tcpFields,
  example: '{address: …}',
  defaultIntervalMs: 15 * SECOND_MS,
  canPollFromAll: true,
  settingsOf(given, report): z.input<typeof storedSettings> {
    if (given.tls_config !== undefined && given.tls !== true) {
      report.warning(['tls_config'], 'has no effect without TLS', 'add tls: true');
    }
    return { address: given.address, tls: given.tls ?? false, tls_config: given.tls_config };
  },
};
