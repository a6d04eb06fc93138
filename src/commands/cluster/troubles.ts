/**
 * The command `troubles` lists all troubles that one reporter has now. Each member reports its own troubles, and the
 * leader also reports the troubles of the cluster. A reporter appends the command only if its list has changed.
 */

import { annotationsSchema, labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { list, mark, oneOf, record, text, type TypeOf } from '../schema.ts';

export const TROUBLE_ALERT_NAME = 'TocsinTrouble';
/** The label `kind` of a trouble that a person can close. Its label `subject` is the key of a row in `heardSources`. */
export const LOST_SOURCE = 'lost-source';
/** The reporter of the troubles of the cluster. No member has this name. */
export const CLUSTER = '';
/** The most troubles of one reporter. */
export const TROUBLES_MAX = 128;
/** The most last resorts that one command changes. */
export const LAST_RESORTS_MAX = 256;
/** The most checks whose past one command records. The others follow in later commands. */
export const CHECK_PASTS_MAX = 2_048;

/**
 * What a check has shown so far: it has had a value, or it has even reported steadily. `none` removes the record of a check
 * that no longer exists.
 */
export const CHECK_PASTS = ['none', 'valued', 'steady'] as const;

export type CheckPast = (typeof CHECK_PASTS)[number];

/** How an alert about Tocsin itself is sent if its own routes reach nobody: see `on-call/last-resort.ts`. */
export const LAST_RESORTS = ['urgent', 'quiet'] as const;

export type LastResort = (typeof LAST_RESORTS)[number];

const reportedTroubleSchema = record(
  { labels: labelsSchema, annotations: annotationsSchema },
  {
    /** Set if the trouble ends only because time passes. Its alert then expires, and does not recover. */
    expires: mark,
  },
);

export type ReportedTrouble = TypeOf<typeof reportedTroubleSchema>;

export const reportTroublesSchema = record(
  {
    /** The name of a member, or {@link CLUSTER}. */
    reporter: text(LIMITS.name),
    troubles: list(reportedTroubleSchema, TROUBLES_MAX),
    lastResorts: list(record({ fingerprint: text(16), to: oneOf(LAST_RESORTS) }), LAST_RESORTS_MAX),
  },
  {
    /** Why the reporter's other troubles end, if nobody has seen them recover. */
    endCause: oneOf(['expired', 'check changed']),
    /** The checks whose past has changed. `key` is a hash of a check's name, patterns and expressions. */
    checks: list(record({ key: text(16), past: oneOf(CHECK_PASTS) }), CHECK_PASTS_MAX),
  },
);

export type ReportTroubles = { readonly kind: 'troubles' } & TypeOf<typeof reportTroublesSchema>;
