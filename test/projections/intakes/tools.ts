/** A site whose tools send to intakes. It records the id and the severity of each alert that somebody got. */

import { parse } from 'yaml';
import type { DefinitionChange } from '../../../src/commands/config/definitions.ts';
import type { IntakeEvent } from '../../../src/commands/input/intakes.ts';
import {
  annotationsFrom,
  fingerprint,
  labelsFrom,
  labelValue,
} from '../../../src/commands/labels.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { define, remove } from '../../support/scenario-definitions.ts';
import { edited, FILE, PAGING_ROUTE, Site } from '../reload/site.ts';

export const KEY = '0123456789abcdef0123456789abcdef';
export const ZABBIX = `{name: zabbix, key: ${KEY}, routes: [{escalation: ops}]}`;

/** The tree has the default timing, and sends everything to the chat. */
export const BASE = edited(
  FILE,
  [PAGING_ROUTE, ''],
  ['  group_wait: 0s\n  group_interval: 1m\n', ''],
);

interface Sketch extends Partial<Pick<IntakeEvent, 'senderAt' | 'senderRank' | 'user'>> {
  readonly intake?: string;
  readonly labels?: Record<string, string>;
  readonly annotations?: Record<string, string>;
}

export class Tools extends Site {
  readonly #owner: 'file' | 'API';
  readonly #base: string;

  constructor(owner: 'file' | 'API', intakes: readonly string[] = [ZABBIX], base = BASE) {
    super(base);
    [this.#owner, this.#base] = [owner, base];
    this.intakes(...intakes);
  }

  /** Makes these the only intakes, with one reload or one request to the API. */
  intakes(...items: readonly string[]): this {
    if (this.#owner === 'file') return this.reload(`${this.#base}intakes: [${items.join(', ')}]\n`);
    const values = items.map((item) => parse(item) as { readonly name: string });
    const applied = configOf(this.state).command;
    const going = (applied.config.intakes ?? [])
      .map(({ name }) => name)
      .filter((name) => !values.some((each) => each.name === name));
    const puts = values.map((value): DefinitionChange => {
      const context = { applied, classicNames: false, going: { intakes: going } };
      const read = readDefinition('intakes', value.name, JSON.stringify(value), context);
      if (!read.ok) throw new Error(read.message);
      return { kind: 'intakes', name: value.name, expected: null, definition: read.definition };
    });
    return this.append(define(...puts, ...going.map((name) => remove('intakes', name))));
  }

  sends(action: IntakeEvent['action'], id: string, sketch: Sketch = {}): this {
    const { annotations = {}, intake = 'zabbix', senderAt = 0, user = '' } = sketch;
    const labels = {
      alertname: intake,
      severity: 'critical',
      intake_id: id,
      ...sketch.labels,
      intake,
    };
    const event = {
      action,
      id,
      labels: labelsFrom(Object.entries(action === 'trigger' ? labels : (sketch.labels ?? {}))),
      annotations: annotationsFrom(Object.entries(annotations)),
      url: '',
      senderAt,
      user,
      ...(sketch.senderRank && { senderRank: sketch.senderRank }),
    };
    return this.append({ kind: 'intake', intake, format: 'opsgenie', events: [event] });
  }

  closesByHand(id: string): this {
    const row = [...entries(this.state.intakeAlerts)].find(([, each]) => each.id === id)?.[1];
    const key = fingerprint(row?.labels ?? []);
    return this.append({ kind: 'closePage', fingerprint: key, closedBy: 'ana' });
  }

  firing() {
    return [...entries(this.state.alerts)].flatMap(([, alert]) => (alert.resolved ? [] : [alert]));
  }

  /**
   * `10:00 ben-push: disk -cpu`, where cpu has resolved. A severity other than critical is in brackets, and so is the
   * reason of a notice that says who has acknowledged.
   */
  got(to = ''): readonly string[] {
    return this.messages
      .filter((message) => message.to.startsWith(to))
      .toSorted((a, b) => a.at - b.at || (a.to < b.to ? -1 : 1))
      .map(({ alerts, at, reason, to: whom }) => {
        const names = alerts.map(({ labels, resolved }) => {
          const severity = labelValue(labels, 'severity');
          const id = labelValue(labels, 'host') || labelValue(labels, 'intake_id');
          return `${resolved ? '-' : ''}${id}${severity === 'critical' ? '' : `(${severity})`}`;
        });
        const notice = reason === 'acknowledged' ? ` (${reason})` : '';
        return `${this.clock(at - (at % 1_000))} ${whom}: ${names.toSorted().join(' ')}${notice}`;
      });
  }
}
