/** The head of a request as it is written. */

import { validateHeaderName, validateHeaderValue } from 'node:http';

export type Headers = Readonly<Record<string, string | readonly string[]>>;

/** Throws when a name or a value would end its line or begin another. */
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
