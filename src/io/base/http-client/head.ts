/** Serializes the request line and the headers of an HTTP request. */

import { validateHeaderName, validateHeaderValue } from 'node:http';

export type Headers = Readonly<Record<string, string | readonly string[]>>;

/**
 * Returns the bytes of the request head. Throws if a header name or value is invalid, for example if it contains a line
 * break.
 */
export function headText(requestLine: string, headers: Headers): Buffer {
  let text = `${requestLine}\r\n`;
  for (const name of Object.keys(headers)) {
    const values = headers[name] ?? [];
    validateHeaderName(name);
    for (const value of typeof values === 'string' ? [values] : values) {
      validateHeaderValue(name, value);
      text += `${name}: ${value}\r\n`;
    }
  }
  return Buffer.from(`${text}\r\n`, 'latin1');
}
