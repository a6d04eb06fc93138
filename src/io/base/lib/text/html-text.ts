/** Converts HTML, such as an error page or the body of a mail, to plain text. Each pattern runs in linear time. */

import { decodeHTMLStrict } from 'entities/decode';

/** Only this many characters are converted, because the conversion cannot yield to the event loop. */
const HTML_LENGTH_MAX = 256 * 1024;

/** Matches the parts that a browser does not show in the page. The HTML may be cut off in the middle of such a part. */
const HIDDEN = /<(style|script|title)\b[^]*?(?:<\/\1>|$)|<!--[^]*?(?:-->|$)/gi;
/** Matches the tags that begin or end a line. */
const LINE_TAG = /<\/?(?:br|hr|p|pre|div|center|h\d|li|dt|dd|tr|address)\b[^<>]*>/gi;
const CELL_TAG = /<\/?t[dh]\b[^<>]*>/gi;
/** Matches any tag, also if it is cut off. The `<` in `load < 5` begins no tag. */
const TAG = /<[a-z/!?][^<>]*(?:>|$)/gi;

/** Returns the text that a browser would show, without empty lines and repeated spaces. */
export function textOfHtml(html: string): string {
  const withoutTags = html
    .slice(0, HTML_LENGTH_MAX)
    .replace(HIDDEN, '')
    .replace(LINE_TAG, '\n')
    .replace(CELL_TAG, ' ')
    .replace(TAG, '');
  return decodeHTMLStrict(withoutTags)
    .replace(/[^\S\n]+/g, ' ')
    .replace(/ ?\n\s*/g, '\n')
    .trim();
}

/** Returns the title of a page, or '' if it has none. `isWhole` is false if the HTML ends in the middle of the title. */
export function titleOfHtml(html: string): { readonly title: string; readonly isWhole: boolean } {
  const [, titleHtml = '', closingTag] = /<title\b[^<>]*>(.*?)(<\/title>|$)/is.exec(html) ?? [];
  return { title: textOfHtml(titleHtml), isWhole: closingTag !== '' };
}
