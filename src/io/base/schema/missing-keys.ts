/** The hints for a key that is missing. They tell a form which field to mark. */

import type { Advice } from '../lib/text/form-messages.ts';

export type { Advice };

/** A form says only "This is required." `field` is the missing key, if the error is about the map that lacks it. */
export function required(hint = '', field?: string): Advice {
  return { hint, inForm: { code: 'required', field } };
}

/** Returns `add KEY: EXAMPLE`. A form shows the message and the hint at the field of the key. */
export function addKey(key: string, example: string): Advice {
  return { hint: `add ${key}: ${example}`, inForm: { field: key } };
}

/** Like `addKey`, for a message that a form must not show, because it names a key that ends in `_file`. */
export function requireKey(key: string, example: string): Advice {
  return required(`add ${key}: ${example}`, key);
}

/** Returns the hint for a key whose value the section `global` can supply as `globalKey`. */
export function requireHereOrGlobal(key: string, globalKey: string, more = ''): Advice {
  return required(`add ${key} here, or ${globalKey} to global${more}`, key);
}
