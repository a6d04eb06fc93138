/** Words the page that asks a responder for help. */

import { PAGE_SUMMARY_MAX } from '#commands/on-call/pages.ts';
import { oneLine } from './message-words.ts';

/** A longer title is cut, so that the request still shows in a short message, such as an SMS. */
const TITLE_MAX = 120;

/** Begins with the incident's title, so that the responder knows what the request is about. Either text may be empty. */
export function responderSummary(title: string, request: string): string {
  if (request.trim() === '') return oneLine(title, PAGE_SUMMARY_MAX);
  const both = `${oneLine(title, TITLE_MAX)}: ${request}`;
  return title === '' || both.length > PAGE_SUMMARY_MAX ? request : both;
}
