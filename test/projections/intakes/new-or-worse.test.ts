/**
 * Sends generated histories of triggers, lost closes and changed severities, in every format and as every known sender.
 * Ana acknowledges each page. What the sender reports as new or worse must page her, and a mere repeat must not.
 */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fingerprint } from '../../../src/commands/labels.ts';
import { translate } from '../../../src/io/connectors/intakes/translate.ts';
import { intakesOf } from '../../../src/projections/fold/state/config/intakes.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { RULES } from '../../io/connectors/intakes/fixtures.ts';
import {
  FORMATS,
  KNOWN_SENDERS,
  type Problem,
  type Sender,
} from '../../io/connectors/intakes/sender-bodies.ts';
import { thorough } from '../../support/thorough.ts';
import { edited } from '../reload/site.ts';
import { BASE, Tools, ZABBIX } from './tools.ts';

/** Ana is always on call. */
const FILE = edited(BASE, ['people: [ana, cem]', 'people: [ana]']);

const steps = fc.array(
  fc.record({
    name: fc.constantFrom('disk', 'replication'),
    does: fc.constantFrom('trigger', 'trigger', 'trigger', 'close', 'lost close', 'lost close'),
    level: fc.nat(1),
    wait: fc.constantFrom('3m', '20m', '3h'),
  }),
  { minLength: 8, maxLength: 12 },
);

/** Sends a body, lets ana acknowledge whatever fires, and returns whether she was paged. */
function isPagedBy(site: Tools, { body, route = 'webhook' }: Sender, problem: Problem): boolean {
  const intake = intakesOf(site.state).get('zabbix');
  if (intake === undefined) throw new Error('the site has no intake');
  const { events, format } = runToCompletion(
    translate(intake, { route, body: body(problem) }, RULES),
  );
  const known = site.messages.length;
  site.append({ kind: 'intake', intake: 'zabbix', format, events }).wait('1m');
  const alerts = site.firing().map(({ labels }) => fingerprint(labels));
  site.append({ kind: 'ack', alerts, author: 'ana', comment: '', durationMs: null, before: 1e9 });
  return site.messages
    .slice(known)
    .some((each) => each.to === 'ana-push' && each.alerts.some(({ resolved }) => !resolved));
}

it.each(Object.entries<Sender>({ ...FORMATS, ...KNOWN_SENDERS }))(
  'a new or worse problem from %s pages, and a repeat does not',
  async (_, sender) => {
    const { hasLevels, mapping, neverCloses, tellsNew } = sender;
    const property = fc.property(steps, (all) => {
      const intake = mapping ? edited(ZABBIX, ['routes', `mapping: ${mapping}, routes`]) : ZABBIX;
      const site = new Tools('file', [intake], FILE);
      /** The problems that last, as the sender knows them. */
      const lasting = new Map<string, Problem>();
      /** The last level of each problem, as far as Tocsin can know. */
      const levels = new Map<string, number>();
      for (const [number, { does, level, name, wait }] of all.entries()) {
        const { now } = site.wait(wait);
        const old = lasting.get(name);
        if (does === 'trigger') {
          const problem = {
            name,
            number,
            startedAt: now,
            ...old,
            now,
            level,
            isRepeat: old !== undefined,
            isOver: false,
          };
          if (old === undefined && tellsNew) levels.delete(name);
          const known = levels.get(name);
          const isNews = known === undefined || (hasLevels && level > known);
          expect(isPagedBy(site, sender, problem), `step ${number}`).toBe(isNews);
          lasting.set(name, problem);
          levels.set(name, level);
        } else if (old !== undefined) {
          lasting.delete(name);
          if (does === 'lost close' || neverCloses) continue;
          const open = site.firing().length;
          expect(isPagedBy(site, sender, { ...old, now, isRepeat: false, isOver: true })).toBe(
            false,
          );
          expect(site.firing(), `step ${number}`).toHaveLength(open - 1);
          levels.delete(name);
        }
      }
    });
    await fc.assert(property, { numRuns: thorough(40, 2) });
  },
);
