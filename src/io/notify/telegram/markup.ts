/** The text of a message with Telegram's markup: what counts towards the limit, and what is sent without markup. Pure. */

/** Approximately the text that Telegram shows; an answer of Telegram corrects a low estimate. */
export function parsedText(source: string, mode: string): string {
  if (mode === 'HTML') return decoded(source.replace(TAG, ''));
  const markup = mode === 'MarkdownV2' ? MARKDOWN_V2 : MARKDOWN;
  return source.replace(markup, (_, escaped: string | undefined) => escaped ?? '');
}

/**
 * For a message without a `parse_mode`. Links keep their targets. Markdown keeps its signs, since
 * the `_` of a name cannot be told from that of italics.
 */
export function plainText(source: string, mode: string): string {
  if (mode === 'HTML') {
    const linked = source.replace(LINK, '$3 ($2)').replace(/<br ?\/?>/gi, '\n');
    return decoded(linked.replace(TAG, ''));
  }
  return source.replace(mode === 'MarkdownV2' ? /\\([^\w\s]|_)/g : /\\([_*`[])/g, '$1');
}

/** A text of ours, so that the mode shows it as it is. */
export function escaped(text: string, mode: string): string {
  if (mode === 'MarkdownV2') return text.replace(/[[\]]/g, '\\$&');
  return mode === 'Markdown' ? text.replaceAll('[', '\\[') : text;
}

/** Telegram's tags; anything else between angle brackets is text. */
const TAG =
  /<\/?(?:[abisu]|strong|em|ins|strike|del|span|code|pre|blockquote|tg-[a-z]+)(?:\s[^<>]*)?>/gi;
const LINK = /<a href=(["'])([^"'<>]*)\1>([^<]*)<\/a>/gi;

/** An escaped character, the target of a link, or a sign of a style. */
const MARKDOWN = /\\([_*`[])|\]\([^)\]]*\)|[_*`[]/g;
const MARKDOWN_V2 = /\\([^])|\]\([^)\]]*\)|[_*`[~|>]/g;

const NAMED: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"' };

function decoded(html: string): string {
  return html.replace(/&(lt|gt|amp|quot|#\d{1,7}|#x[\da-fA-F]{1,6});/g, (entity, name: string) => {
    if (!name.startsWith('#')) return NAMED[name] ?? entity;
    const point = Number(`0${name.slice(1)}`);
    return point <= 0x10_ff_ff ? String.fromCodePoint(point) : entity;
  });
}
