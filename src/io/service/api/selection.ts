/** The API schema for the fields with which a request selects the alerts that it acts on. */

import { z } from 'zod';
import { stringList } from './common-schemas.ts';

/** The longest search. Each of its words is looked for in the text of each alert. */
const SEARCH_MAX = 1_000;
/** The most conditions in `where`. Each of them is tested on each alert. */
const CONDITIONS_MAX = 200;

const groupSchema = z.object({
  by: z
    .string()
    .describe('The label by which the list is grouped, or `@state`, `@acked` or `@receiver`.'),
  value: z.string().describe('The value that the alerts of the group have for `by`.'),
  owner: z
    .string()
    .describe(
      'The sorted policies of the alerts, as in `policies: data, payments`. For alerts without a policy, their sorted receivers, as in `receivers: chat`.',
    ),
  search: z.string().max(SEARCH_MAX).optional().describe('Words that each alert must contain.'),
});

const conditionSchema = z.object({
  name: z.string().describe('A label, or `@state`, `@acked` or `@receiver`.'),
  operator: z.enum(['=', '!=', '=~', '!~']),
  value: z.string(),
});

export const selectionSchema = z.object({
  alerts: stringList
    .optional()
    .describe(
      'The fingerprints of the alerts. Give exactly one of `alerts`, `filter`, `group` and `incident`.',
    ),
  filter: z
    .string()
    .optional()
    .describe('Matchers such as {a="b"}. They select among the alerts that fire now.'),
  group: groupSchema
    .optional()
    .describe(
      'A group of the list of alerts. It selects the alerts that the group has now, and needs the scope `read`.',
    ),
  incident: z
    .string()
    .optional()
    .describe('The id of an incident. It selects the alerts of the incident that fire now.'),
  where: z
    .array(conditionSchema)
    .max(CONDITIONS_MAX)
    .readonly()
    .optional()
    .describe(
      'Narrows `group` or `incident` to the alerts that meet all these conditions. It needs the scope `read`.',
    ),
});

export type AlertSelection = z.infer<typeof selectionSchema>;
