/** The default templates, parsed once. */

import { onFirstUse } from '../lib/on-first-use.ts';
import { DEFAULT_TEMPLATES } from './default-texts.ts';
import { Templates } from './templates.ts';

export const defaultTemplates = onFirstUse(() => Templates.parse(DEFAULT_TEMPLATES));
