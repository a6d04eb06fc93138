/** Reads the data of a notification from JSON, in the format of `amtool template render --template.data`. Pure. */

import { alertValue, exactDataValue, type KeyValues } from './data.ts';
import type { OnCallData } from './on-call-data.ts';
import { parseTime } from './time-layout.ts';
import { ZERO_TIME } from './time.ts';
import type { GoStruct, GoTime } from './values.ts';

const RFC_3339 = '2006-01-02T15:04:05.999999999Z07:00';

/**
 * Returns the data for a template. Throws if the text is not JSON, or if a value has the wrong type; the error then
 * names the key.
 */
export function dataFromJson(text: string): GoStruct {
  const data = new Fields(JSON.parse(text) as unknown, '');
  const alerts = data.list('alerts').map((alert) =>
    alertValue({
      Status: alert.text('status'),
      Labels: alert.texts('labels'),
      Annotations: alert.texts('annotations'),
      StartsAt: alert.time('startsAt'),
      EndsAt: alert.time('endsAt'),
      GeneratorURL: alert.text('generatorURL'),
      Fingerprint: alert.text('fingerprint'),
    }),
  );
  const fields = {
    Receiver: data.text('receiver'),
    Status: data.text('status'),
    NotificationReason: data.text('notification_reason'),
    GroupLabels: data.texts('groupLabels'),
    CommonLabels: data.texts('commonLabels'),
    CommonAnnotations: data.texts('commonAnnotations'),
    RouteLabels: data.texts('routeLabels'),
    ExternalURL: data.text('externalURL'),
    Tocsin: data.optional('tocsin', (key) => onCallOf(data.object(key))),
  };
  return exactDataValue(fields, alerts);
}

function onCallOf(data: Fields): OnCallData {
  const text = (name: string): string | undefined => data.optional(name, (key) => data.text(key));
  const count = (name: string): number | undefined => data.optional(name, (key) => data.count(key));
  return {
    escalation: text('escalation'),
    round: count('round'),
    step: count('step'),
    schedule: text('schedule'),
    person: text('person'),
    ackURL: text('ackURL'),
    acknowledged: data.optional('acknowledged', (key) => data.texts(key)),
    ended: data.optional('ended', (key) => data.texts(key)),
    fallbackFor: text('fallbackFor'),
    digest: data.optional('digest', (key) => {
      const digest = data.object(key);
      return {
        groups: digest.count('groups'),
        firing: digest.count('firing'),
        resolved: digest.count('resolved'),
      };
    }),
    shift: data.optional('shift', (key) => {
      const shift = data.object(key);
      return {
        kind: shift.text('kind'),
        startsAt: shift.text('startsAt'),
        endsAt: shift.text('endsAt'),
        text: shift.text('text'),
      };
    }),
    heldUntil: text('heldUntil'),
    urgency: text('urgency'),
    reassignedBy: text('reassignedBy'),
    reassignedTo: text('reassignedTo'),
    note: data.optional('note', (key) => {
      const note = data.object(key);
      return { text: note.text('text'), author: note.text('author') };
    }),
  } satisfies Record<keyof OnCallData, unknown>;
}

/** Typed access to one JSON object. A missing key reads as the empty value of its type. */
class Fields {
  readonly #values: ReadonlyMap<string, unknown>;
  readonly #path: string;

  constructor(value: unknown, path: string) {
    if (!isObject(value)) throw new Error(`${path || 'the data'} is no JSON object`);
    this.#path = path;
    this.#values = new Map(Object.entries(value));
  }

  optional<T>(key: string, read: (key: string) => T): T | undefined {
    return (this.#values.get(key) ?? null) === null ? undefined : read(key);
  }

  object(key: string): Fields {
    const value = this.#values.get(key);
    if (!isObject(value)) throw this.#fault(key, 'an object');
    return new Fields(value, `${this.#path}${key}.`);
  }

  count(key: string): number {
    const value = this.#values.get(key) ?? 0;
    if (!Number.isSafeInteger(value)) throw this.#fault(key, 'a whole number');
    return value as number;
  }

  text(key: string): string {
    const value = this.#values.get(key) ?? '';
    if (typeof value !== 'string') throw this.#fault(key, 'a string');
    return value;
  }

  texts(key: string): KeyValues {
    const value = this.#values.get(key) ?? {};
    if (!isObject(value) || !Object.values(value).every((text) => typeof text === 'string')) {
      throw this.#fault(key, 'an object of strings');
    }
    return value as KeyValues;
  }

  time(key: string): GoTime {
    const text = this.text(key);
    const time = text === '' ? ZERO_TIME : parseTime(RFC_3339, text);
    if (typeof time === 'string') throw this.#fault(key, 'a time such as 2026-03-29T00:58:07Z');
    return time;
  }

  list(key: string): readonly Fields[] {
    const value = this.#values.get(key) ?? [];
    if (!Array.isArray(value)) throw this.#fault(key, 'a list of objects');
    return value.map((item: unknown, i) => new Fields(item, `${this.#path}${key}[${i}].`));
  }

  #fault(key: string, wanted: string): Error {
    return new Error(`${this.#path}${key} must be ${wanted}`);
  }
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
