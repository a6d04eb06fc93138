/** Finds the causes that keep messages from several people at once, so that a view can report each cause only once. */

/** What this file reads of a person or receiver in the API's list `unreachable`. */
interface Recipient {
  readonly isPerson: boolean;
  readonly channels: readonly {
    readonly obstacle: string;
    readonly problem: string;
    readonly fix: string;
  }[];
  readonly otherChannels: readonly string[];
  readonly schedules: readonly { readonly when: string }[];
}

/** The obstacles that lie in an account at the service. The other obstacles lie in one person's phone or address. */
const OF_ACCOUNT: readonly string[] = ['invalid-credentials', 'forbidden'];

export interface SharedCause<Entry> {
  readonly problem: string;
  readonly fix: string;
  /** At least two people or receivers, each with only the channels that this cause affects. */
  readonly affected: readonly Entry[];
}

interface Causes<Entry> {
  readonly shared: readonly SharedCause<Entry>[];
  /** The people and receivers that have other obstacles, each with only these obstacles. */
  readonly single: readonly Entry[];
}

export function causesOf<Entry extends Recipient>(entries: readonly Entry[]): Causes<Entry> {
  const candidates = entries
    .flatMap(({ channels }) => channels)
    .filter(({ obstacle }) => OF_ACCOUNT.includes(obstacle));
  const shared = [...new Map(candidates.map(({ fix, problem }) => [problem, fix]))]
    .map(([problem, fix]) => ({
      problem,
      fix,
      affected: withProblems(entries, (each) => each === problem),
    }))
    .filter(({ affected }) => affected.length > 1);
  const single = withProblems(entries, (each) => shared.every(({ problem }) => problem !== each));
  return { shared, single };
}

function withProblems<Entry extends Recipient>(
  entries: readonly Entry[],
  isWanted: (problem: string) => boolean,
): readonly Entry[] {
  return entries
    .map((each) => ({
      ...each,
      channels: each.channels.filter(({ problem }) => isWanted(problem)),
    }))
    .filter(({ channels }) => channels.length > 0);
}

/** Splits the affected people into two lists by whether another channel works. In each list, people on call come first. */
export function byOtherChannels<Entry extends Recipient>({
  affected,
}: SharedCause<Entry>): {
  readonly withoutOther: readonly Entry[];
  readonly withOther: readonly Entry[];
} {
  const sorted = affected.toSorted((a, b) => Number(isOnCall(b)) - Number(isOnCall(a)));
  return {
    withoutOther: sorted.filter(({ otherChannels }) => otherChannels.length === 0),
    withOther: sorted.filter(({ otherChannels }) => otherChannels.length > 0),
  };
}

export function isOnCall({ schedules }: Recipient): boolean {
  return schedules.some(({ when }) => when === 'now');
}

/** Counts the affected, as in `19 people` or `1 person and 2 receivers`. */
export function affectedText({ affected }: SharedCause<Recipient>): string {
  const people = affected.filter(({ isPerson }) => isPerson).length;
  const receivers = affected.length - people;
  return [
    people > 0 && `${people} ${people === 1 ? 'person' : 'people'}`,
    receivers > 0 && `${receivers} ${receivers === 1 ? 'receiver' : 'receivers'}`,
  ]
    .filter(Boolean)
    .join(' and ');
}
