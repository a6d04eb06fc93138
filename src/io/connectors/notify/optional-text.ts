/** Renders the optional fields of a message. */

import { unlessEmpty } from './go-json.ts';
import type { NotificationTexts } from './notification-texts.ts';

/**
 * Renders an optional field. Returns undefined if the field is not set, if it renders as empty, or if its template
 * fails.
 */
export type OptionalText = (template: string | undefined) => string | undefined;

export function optionalText({ text }: Pick<NotificationTexts, 'text'>): OptionalText {
  return (template) => (template === undefined ? undefined : unlessEmpty(text(template, '')));
}
