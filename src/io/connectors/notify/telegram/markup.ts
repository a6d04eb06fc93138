/**
 * Handles Telegram's markup: estimates the visible text, which counts towards the length limit, and converts a message
 * to plain text.
 */

// Telegram knows only the entities of XML.
import { decodeXML } from 'entities/decode';

/**
 * Returns approximately the text that Telegram would show. If the estimate is too short, Telegram rejects the message,
 * and it is resent as plain text.
 */
export function parsedText(source: string, mode: string): string {
  if (mode === 'HTML') return decodeXML(source.replace(TAG, ''));
  const markup = mode === 'MarkdownV2' ? MARKDOWN_V2 : MARKDOWN;
  return source.replace(markup, (_, escaped: string | undefined) => escaped ?? '');
}

/**
 * Converts a message to plain text, for sending without a `parse_mode`. Links keep their URLs. Markdown keeps its
 * special characters, because the `_` in a name cannot be distinguished from the `_` of italics.
 */
export function plainText(source: string, mode: string): string {
  if (mode === 'HTML') {
    const linked = source.replace(LINK, '$3 ($2)').replace(/<br ?\/?>/gi, '\n');
    return decodeXML(linked.replace(TAG, ''));
  }
  return source.replace(mode === 'MarkdownV2' ? /\\([^\w\s]|_)/g : /\\([_*`[])/g, '$1');
}

/**
 * Escapes a string that Tocsin adds, such as `[possible duplicate]` or a status line with a name, so that Telegram
 * shows it literally.
 */
export function escapeMarkup(text: string, mode: string): string {
  if (mode === 'MarkdownV2') return text.replace(/[\\_*[\]()~`>#+=|{}.!-]/g, '\\$&');
  if (mode === 'Markdown') return text.replace(/[_*`[]/g, '\\$&');
  if (mode !== 'HTML') return text;
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** Matches the HTML tags that Telegram supports. Anything else between angle brackets is text. */
const TAG =
  /<\/?(?:[abisu]|strong|em|ins|strike|del|span|code|pre|blockquote|tg-[a-z]+)(?:\s[^<>]*)?>/gi;
const LINK = /<a href=(["'])([^"'<>]*)\1>([^<]*)<\/a>/gi;

/** Matches an escaped character, the URL of a link, or a formatting character. */
const MARKDOWN = /\\([_*`[])|\]\([^)\]]*\)|[_*`[]/g;
const MARKDOWN_V2 = /\\([^])|\]\([^)\]]*\)|[_*`[~|>]/g;
