/**
 * The on-call data that Tocsin adds to a notification. Templates read it as `.Tocsin`, and a webhook gets it under the
 * key `tocsin`. Pure.
 */

import { STRING_MAP } from './types.ts';
import { GoMap, GoStruct, type GoStructType, type GoValue } from './values.ts';

/** The fields are listed in the order in which JSON has them. A field that does not apply is undefined. */
export interface OnCallData {
  readonly escalation?: string | undefined;
  readonly round?: number | undefined;
  readonly step?: number | undefined;
  readonly schedule?: string | undefined;
  readonly person?: string | undefined;
  readonly ackURL?: string | undefined;
  /** The name of the person who acknowledged each alert, by the alert's fingerprint. */
  readonly acknowledged?: Readonly<Record<string, string>> | undefined;
  readonly fallbackFor?: string | undefined;
  readonly digest?: Readonly<Record<'groups' | 'firing' | 'resolved', number>> | undefined;
  readonly shift?: ShiftData | undefined;
  /** When the hold on the alerts of the message ends, in RFC 3339. */
  readonly heldUntil?: string | undefined;
  /** `low` for a message of a policy of low urgency. */
  readonly urgency?: string | undefined;
  /** Who has reassigned the alerts: to `reassignedTo`, or else to the policy that sends the message. */
  readonly reassignedBy?: string | undefined;
  /** In the notice of a reassignment, the name of the alerts' new policy. */
  readonly reassignedTo?: string | undefined;
  /** The newest note on the firing alerts of the message. */
  readonly note?: { readonly text: string; readonly author: string } | undefined;
  /** How each alert that has ended without a recovery has ended, by the alert's fingerprint. */
  readonly ended?: Readonly<Record<string, string>> | undefined;
}

/** What a shift notice says. The times are in RFC 3339, and `endsAt` is null if the shift has no end in sight. */
interface ShiftData {
  readonly kind: string;
  readonly startsAt: string;
  readonly endsAt: string | null;
  readonly text: string;
}

/** What the link to the web interface shows: the alert with this fingerprint, or the alerts that this filter selects. */
export interface ShownAlerts {
  readonly alert?: string;
  readonly filter?: string;
}

const JSON_NAMES = {
  Escalation: 'escalation',
  Round: 'round',
  Step: 'step',
  Schedule: 'schedule',
  Person: 'person',
  AckURL: 'ackURL',
  Acknowledged: 'acknowledged',
  FallbackFor: 'fallbackFor',
  Digest: 'digest',
  Shift: 'shift',
  HeldUntil: 'heldUntil',
  Urgency: 'urgency',
  ReassignedBy: 'reassignedBy',
  ReassignedTo: 'reassignedTo',
  Note: 'note',
  Ended: 'ended',
} as const satisfies Record<string, keyof OnCallData>;

type Field = keyof typeof JSON_NAMES;

const FIELDS = Object.keys(JSON_NAMES) as readonly Field[];

/** The fields for {@link ShownAlerts} are only for templates, so JSON never has them. */
const READABLE_FIELDS = [...FIELDS, 'ShownAlert', 'ShownFilter'];

const DIGEST: GoStructType = {
  name: 'template.Digest',
  methods: new Map(),
  fields: ['Groups', 'Firing', 'Resolved'],
  jsonNames: { Groups: 'groups', Firing: 'firing', Resolved: 'resolved' },
};

const SHIFT: GoStructType = {
  name: 'template.Shift',
  methods: DIGEST.methods,
  fields: ['Kind', 'StartsAt', 'EndsAt', 'Text'],
  jsonNames: { Kind: 'kind', StartsAt: 'startsAt', EndsAt: 'endsAt', Text: 'text' },
};

const NOTE: GoStructType = {
  name: 'template.Note',
  methods: DIGEST.methods,
  fields: ['Text', 'Author'],
  jsonNames: { Text: 'text', Author: 'author' },
};

/** Converts the data to a Go struct. A field that does not apply has its zero value, and `toJson` omits it. */
export function onCallValue(data: OnCallData, shown: ShownAlerts = {}): GoStruct {
  const type: GoStructType = {
    name: 'template.Tocsin',
    methods: DIGEST.methods,
    fields: FIELDS.filter((field) => data[JSON_NAMES[field]] !== undefined),
    unlistedFields: READABLE_FIELDS,
    jsonNames: JSON_NAMES,
  };
  const fields: Record<Field, GoValue> = {
    Escalation: data.escalation ?? '',
    Round: BigInt(data.round ?? 0),
    Step: BigInt(data.step ?? 0),
    Schedule: data.schedule ?? '',
    Person: data.person ?? '',
    AckURL: data.ackURL ?? '',
    Acknowledged: new GoMap(STRING_MAP, data.acknowledged ?? {}),
    Ended: new GoMap(STRING_MAP, data.ended ?? {}),
    FallbackFor: data.fallbackFor ?? '',
    Digest: new GoStruct(DIGEST, {
      Groups: BigInt(data.digest?.groups ?? 0),
      Firing: BigInt(data.digest?.firing ?? 0),
      Resolved: BigInt(data.digest?.resolved ?? 0),
    }),
    Shift: new GoStruct(SHIFT, {
      Kind: data.shift?.kind ?? '',
      StartsAt: data.shift?.startsAt ?? '',
      EndsAt: data.shift?.endsAt ?? '',
      Text: data.shift?.text ?? '',
    }),
    HeldUntil: data.heldUntil ?? '',
    Urgency: data.urgency ?? '',
    ReassignedBy: data.reassignedBy ?? '',
    ReassignedTo: data.reassignedTo ?? '',
    Note: new GoStruct(NOTE, { Text: data.note?.text ?? '', Author: data.note?.author ?? '' }),
  };
  return new GoStruct(type, {
    ...fields,
    ShownAlert: shown.alert ?? '',
    ShownFilter: shown.filter ?? '',
  });
}
