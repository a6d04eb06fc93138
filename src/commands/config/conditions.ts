/** The threshold condition of a check, as the `config` command stores it. */

import { finite, oneOf, record, span } from '../schema.ts';

/**
 * Says when a series is in breach of a check. Values are compared as they were received. If `recover` is set, a breach
 * lasts until the value has reached the recovery bound. So a value near the threshold does not make the alert flap.
 */
export const conditionSchema = record({
  kind: oneOf(['above', 'below', 'outside', 'missing']),
  /** For `below` and `outside`: a value under this bound is in breach. */
  low: finite,
  /** For `above` and `outside`: a value over this bound is in breach. */
  high: finite,
  /** For `below` and `outside`: a breach lasts until the value is at least this bound. */
  recoverLow: finite,
  /** For `above` and `outside`: a breach lasts until the value is at most this bound. */
  recoverHigh: finite,
  /** For `missing`: a series is in breach after this long without a reading. */
  missingMs: span,
});
