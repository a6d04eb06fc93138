/** The titles of the fields in the editor of checks, whose form does not come from the server. */

import type { FormField } from '#service/api/forms.ts';

/** The text fields in the "More" section, each with its key, its title and an example. */
export const MORE = [
  ['severity', 'Severity', 'critical'],
  ['keep_firing_for', 'Keep firing for', '10m'],
  ['value', 'Value to judge', 'avg(series, 5m)'],
  ['when', 'Only when', 'count(series, 5m) > 3'],
] as const;

const OTHERS = {
  series: 'Series',
  team: 'Team',
  routes: 'Notify',
  labels: 'Labels',
  annotations: 'Annotations',
};

/** The fields that a warning about a check can name. */
export const CHECK_FORM: FormField = {
  type: 'group',
  fields: [...MORE, ...Object.entries(OTHERS)].map(([key, title]) => ({
    key,
    title,
    type: 'text',
  })),
};
