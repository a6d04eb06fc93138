/**
 * Reads any body with the templates of an intake's `mapping`.
 *
 * A template that fails counts as empty, so a mistake in a mapping can cause a page but never loses one. Without an
 * answer from `closed` the event is a trigger, and without an id the trigger opens an alert of its own.
 */

import type { Mapping } from '#commands/input/intakes.ts';
import { timeOf, type Fields, type Read } from './draft.ts';

/** Renders the template that has the given key in the definition. Returns the empty string if the template fails. */
export type Render = (key: string, template: string) => string;

export function readMapping(body: Fields, mapping: Mapping, render: Render): Read {
  return readTexts(body, (key) => render(`mapping.${key}`, mapping[key] ?? '').trim());
}

/** Reads a body by the texts of a mapping. `text` returns what the template with the given key prints. */
export function readTexts(body: Fields, text: (key: keyof Mapping) => string): Read {
  const id = text('id');
  const senderAt = printedTimeOf(text('changed'));
  if (text('closed') === 'true') {
    return id === ''
      ? { refusal: 'mapping.closed prints true, but mapping.id prints no id of an alert to close' }
      : [{ action: 'close', id, data: body, senderAt }];
  }
  // The templates share a budget, so the texts that may be long come last.
  return [
    {
      action: 'trigger',
      id,
      data: body,
      senderAt,
      severity: text('severity'),
      urls: [text('url')],
      summary: text('summary'),
      description: text('description'),
    },
  ];
}

/**
 * Parses seconds or milliseconds since 1970, or a date and time, which is in UTC unless it has a zone. Returns 0 for any
 * other text. The fraction of a number is ignored.
 */
export function printedTimeOf(text: string): number {
  const digits = /^(\d{10}(?:\d{3})?)(?:\.\d+)?$/.exec(text)?.[1];
  if (digits !== undefined) return Number(digits.padEnd(13, '0'));
  const written = text.replace(' ', 'T');
  return timeOf(written) || timeOf(`${written}Z`);
}
