/** Bugs of the life cycle of alerts, each of which lets a problem pass for healthy. */

import type { Mutant } from './mutants.ts';

function mutant(name: string, file: string, was: string, becomes: string): Mutant {
  const edit = { file: `src/projections/${file}.ts`, was, becomes };
  return { name, attack: 'edits', edits: [edit] };
}

export const LIFE_CYCLE_MUTANTS: readonly Mutant[] = [
  mutant(
    'an edit resolves the alert that it replaces',
    'fold/alerting/life-cycle/life-cycle',
    'each !== key && goesOn(each)',
    'each === key && goesOn(each)',
  ),
  mutant(
    'a replaced alert counts as over',
    'fold/alerting/life-cycle/successors',
    'return resolved && replacedBy === undefined;',
    'return resolved;',
  ),
  mutant(
    'the end of a push ends an alert that a check fires too',
    'fold/alerting/alerts/alerts',
    'if (passToNextSource(tx, key, after)) return;',
    '',
  ),
  mutant(
    'a check is ok before its first reading after an edit',
    'views/census/statuses',
    "if (!isEvaluated) return 'not-evaluated';",
    '',
  ),
];
