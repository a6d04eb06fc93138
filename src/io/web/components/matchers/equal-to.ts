/** Turns labels into the filters that select the alerts with all these labels. */

import type { Filter } from '../../core/filters.ts';

export function equalTo(labels: Readonly<Record<string, string>>): readonly Filter[] {
  return Object.entries(labels).map(([name, value]) => ({ name, operator: '=', value }));
}
