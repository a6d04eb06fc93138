/** The command `page` opens a page by hand, and the command `closePage` closes it. `closePage` also closes the alert of an intake, and the trouble of a lost source. */

import { actorField, type Actor } from '../actor.ts';
import { labelsSchema } from '../labels.ts';
import { LIMITS } from '../limits.ts';
import { mark, record, text, type WithOptional } from '../schema.ts';

const name = text(LIMITS.name);

/** The `alertname` of a page by hand. */
export const PAGE_ALERT_NAME = 'TocsinPage';
export const PAGE_SUMMARY_MAX = 1_024;
/** A page by hand that nobody closes resolves after this time. */
export const PAGE_LASTS_MS = 86_400_000;

export const pageSchema = record(
  {
    /** The labels of the page's alert. They include a random id, so that each page is a new alert. */
    labels: labelsSchema,
    /** The name of the escalation policy, schedule or person to page. */
    to: name,
    summary: text(PAGE_SUMMARY_MAX),
    author: name,
    actor: actorField,
  },
  {
    /** Set if the page only tests a phone. Such a page resolves after one round of its policy. */
    isTest: mark,
  },
);

/** Pages somebody by hand. The member that receives the request appends this command, and also {@link ClosePage}. */
export type OpenPage = { readonly kind: 'page' } & WithOptional<typeof pageSchema, 'actor'>;

export const closePageSchema = record(
  { fingerprint: text(16), actor: actorField },
  {
    /**
     * The name of the person who closes the alert, as the client gave it. It is absent if the close means that the matter is
     * over: for an ordinary page by hand, and for a request for help that ends with its incident.
     */
    closedBy: name,
  },
);

export type ClosePage = { readonly kind: 'closePage' } & WithOptional<
  typeof closePageSchema,
  'actor'
>;

/** Who has closed an alert. Rows and events carry this whole. */
export interface ClosedBy {
  readonly author: string;
  readonly actor: Actor | null;
}

export function closerOf({ actor, closedBy }: ClosePage): ClosedBy {
  return { author: closedBy ?? actor?.name ?? '', actor: actor ?? null };
}
