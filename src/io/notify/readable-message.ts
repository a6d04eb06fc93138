/** A request as a preview shows it: what its reader sees, and the body. Neither has a secret. */

import type { ReadableMessage, RenderedMessage } from '../ports/notifier.ts';
import type { NotificationTexts } from './notification-texts.ts';
import { blankOut, blankOutCut } from './redaction.ts';

/** Characters of a text that people are shown. */
const SHOWN_MAX = 64 * 1024;

/** Bytes of a body that are read for people: more than {@link SHOWN_MAX} characters take. */
const READ_BYTES_MAX = 4 * SHOWN_MAX;

/** The texts at paths of a request such as `embeds.0.title`, on lines of their own; `*` is each item of a list. */
export type TextsAt = (...paths: readonly string[]) => string;

/** Finds what the reader of a request sees. */
export type Reading = (at: TextsAt, texts: NotificationTexts) => ReadableMessage;

export function renderedMessage(
  { body, url }: { readonly body: Uint8Array | null; readonly url: URL },
  secrets: readonly string[],
  read: (at: TextsAt) => ReadableMessage,
): RenderedMessage {
  const shown = (text: string): string =>
    (text.length > SHOWN_MAX
      ? blankOutCut(text.slice(0, SHOWN_MAX), secrets)
      : blankOut(text, secrets)
    ).toWellFormed();
  const raw = Buffer.from(body?.subarray(0, READ_BYTES_MAX) ?? []).toString();
  const json = parsed(raw);
  // Pushover has its message in the URL.
  const fields = json ?? Object.fromEntries(new URLSearchParams(raw || url.search));
  const { text, title } = read((...paths) =>
    paths.flatMap((path) => textsAt(fields, path.split('.'))).join('\n'),
  );
  return {
    to: url.host,
    text: shown(json === undefined ? raw : JSON.stringify(json, null, 2)),
    readable: { title: shown(title.trim()), text: shown(text.trim()) },
  };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function textsAt(value: unknown, [key, ...rest]: readonly string[]): readonly string[] {
  if (key === undefined) return typeof value === 'string' && value !== '' ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  const inner = key === '*' ? Object.values(value) : [(value as Record<string, unknown>)[key]];
  return inner.flatMap((each) => textsAt(each, rest));
}

/** For a request that has data in place of a text: its alerts in words. */
export function alertsInWords({ text }: NotificationTexts): ReadableMessage {
  return {
    title: text('{{ template "__title" . }}'),
    text: text('{{ template "__on_call" . }}{{ template "__alerts_spaced" . }}'),
  };
}

/** For a request that has its title and its text at fixed paths; an empty path for no title. */
export function readingOf(title: string, ...text: readonly string[]): Reading {
  return (at) => ({ title: at(title), text: at(...text) });
}
