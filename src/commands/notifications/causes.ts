/**
 * The causes for which an alert can be muted, with their stored and displayed forms.
 *
 * The compiler requires a suppressor for each kind of cause that is added here. A cause is stored as a string that
 * every build can read, so a new kind needs neither a new command version nor a new reducer version.
 */

/**
 * A cause is a kind and a subject, such as a silence and its id. For each kind:
 * - `stored` is the part of the recorded string before the colon. It never changes.
 * - `words` precede the subject in text for people.
 * - `field` is the list in Alertmanager's API v2 that holds the subject.
 */
const CAUSES = {
  /** The subject is the fingerprint of the alert that inhibits. */
  inhibition: { stored: 'inhibited', words: 'inhibited by', field: 'inhibitedBy' },
  /** The subject is the name of the time interval. It is `outside NAME` if the route is muted outside that interval. */
  interval: { stored: 'interval', words: 'interval', field: 'mutedBy' },
  /** The subject is the id of the silence. */
  silence: { stored: 'silence', words: 'silence', field: 'silencedBy' },
} as const;

export type CauseKind = keyof typeof CAUSES;

export interface Cause {
  readonly kind: CauseKind;
  /** Identifies the inhibiting alert, the time interval or the silence; see {@link CAUSES}. */
  readonly subject: string;
}

/** Formats a cause as decisions record it, such as `silence:<id>`. */
export function causeText({ kind, subject }: Cause): string {
  return `${CAUSES[kind].stored}:${subject}`;
}

/** Parses a cause that a decision has recorded. Returns null for a kind that only a later build knows. */
export function causeFrom(text: string): Cause | null {
  const colon = text.indexOf(':');
  const kinds = Object.keys(CAUSES) as CauseKind[];
  const kind = kinds.find((each) => CAUSES[each].stored === text.slice(0, colon));
  return kind === undefined ? null : { kind, subject: text.slice(colon + 1) };
}

/** Formats a cause for people, such as `inhibited by 0123456789abcdef`. */
export function causeWords({ kind, subject }: Cause): string {
  return `${CAUSES[kind].words} ${subject}`;
}

/** The subjects of causes, in the three lists that Tocsin's API and Alertmanager's API use. */
export type CausesByField = Readonly<
  Record<(typeof CAUSES)[CauseKind]['field'], readonly string[]>
>;

/** Sorts the subjects of `causes` into the lists of the API. Each list keeps the order of `causes`. */
export function causesByField(causes: readonly Cause[]): CausesByField {
  const fields: Record<keyof CausesByField, string[]> = {
    inhibitedBy: [],
    mutedBy: [],
    silencedBy: [],
  };
  for (const { kind, subject } of causes) fields[CAUSES[kind].field].push(subject);
  return fields;
}
