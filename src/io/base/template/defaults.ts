/** The default templates, parsed once. */

import { DEFAULT_TEMPLATES } from './default-texts.ts';
import { Templates } from './templates.ts';

export const DEFAULTS = Templates.parse(DEFAULT_TEMPLATES);
