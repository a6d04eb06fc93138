/** The default templates, parsed once, on first use. */

import { DEFAULT_TEMPLATES } from './default-texts.ts';
import { Templates } from './templates.ts';

let parsed: Templates | undefined;

export function defaultTemplates(): Templates {
  return (parsed ??= Templates.parse(DEFAULT_TEMPLATES));
}
