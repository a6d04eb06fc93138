/** Finds the reason in an error response of Graphite, which is a line of text, an HTML page or a Python traceback. */

import { blankOutCut, printable } from '#base/http-client/redaction.ts';
import { textOfHtml, titleOfHtml } from '#base/lib/text/html-text.ts';

/** How much of a body is searched. A traceback has a few kilobytes. */
const SEARCHED_BYTES_MAX = 64 * 1024;
/** How much of the reason is searched for secrets, and how much of it is quoted. */
const REDACTED_LENGTH_MAX = 2_048;
const QUOTED_LENGTH_MAX = 240;

/** Returns the start of the reason, on one line and without `secrets`. Returns '' if the body has no text. */
export function reasonIn(body: Buffer, secrets: readonly string[]): string {
  const start = body.toString('utf8', 0, SEARCHED_BYTES_MAX).trim();
  const text = start.startsWith('<') ? textOfPage(start) : start;
  // Graphite-web appends all targets of the request to its reason.
  const [reason = ''] = text.slice(0, REDACTED_LENGTH_MAX).split('; targets: "', 1);
  return printable(blankOutCut(reason, secrets)).slice(0, QUOTED_LENGTH_MAX).toWellFormed();
}

/** Returns the text of an HTML page, or else its title. If the page has a traceback, returns only its last line, which names the error. */
function textOfPage(html: string): string {
  const text = textOfHtml(html) || titleOfHtml(html).title;
  const hasTraceback = text.includes('Traceback (most recent call last):');
  return hasTraceback ? text.slice(text.lastIndexOf('\n') + 1) : text;
}
