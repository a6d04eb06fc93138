/** The threshold of a check, as the configuration command stores it. */

import { finite, oneOf, record, span } from './schema.ts';

/**
 * When a check is in breach. Values are compared as they were received. With `recover` a breach
 * lasts until the value has passed it, so that a value at the threshold does not flap.
 */
export const conditionSchema = record({
  kind: oneOf(['above', 'below', 'outside', 'missing']),
  /** `below` and `outside`: in breach under this. */
  low: finite,
  /** `above` and `outside`: in breach over this. */
  high: finite,
  /** In breach until the value is at least this (`below`, `outside`). */
  recoverLow: finite,
  /** In breach until the value is at most this (`above`, `outside`). */
  recoverHigh: finite,
  /** `missing`: in breach after this long without a reading. */
  missingMs: span,
});
