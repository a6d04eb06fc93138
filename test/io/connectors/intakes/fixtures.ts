/** An intake with the default settings, and a way to read its events as plain objects. */

import type { Intake, Mapping } from '../../../../src/commands/input/intakes.ts';
import { labelPairs, type Labels } from '../../../../src/commands/labels.ts';
import { keyHashOf } from '../../../../src/io/base/lib/key-hash.ts';
import {
  translate,
  type Received,
  type TranslationRules,
} from '../../../../src/io/connectors/intakes/translate.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';

export const KEY = '0123456789abcdef+0123456789abcde';

export function intake(settings: Partial<Intake> = {}): Intake {
  return {
    name: 'zabbix',
    keyHash: keyHashOf(KEY),
    labels: [],
    mapping: null,
    severity: 'critical',
    closeAfterMs: 30 * 86_400_000,
    maxOpen: 10_000,
    ...settings,
  };
}

export function mapping(templates: Partial<Mapping>): Mapping {
  return { id: '', summary: '', description: '', severity: '', url: '', closed: '', ...templates };
}

export const RULES: TranslationRules = {
  key: KEY,
  classicNames: false,
  nowMs: 0,
  newId: (position) => `new-${position}`,
};

export const objectOf = (list: Labels): Record<string, string> =>
  Object.fromEntries(labelPairs(list));

export function translated(received: Received, settings: Partial<Intake> = {}, rules = RULES) {
  const translation = runToCompletion(translate(intake(settings), received, rules));
  const events = translation.events.map((event) => ({
    ...event,
    labels: objectOf(event.labels),
    annotations: objectOf(event.annotations),
  }));
  return { ...translation, events, event: events[0] };
}
