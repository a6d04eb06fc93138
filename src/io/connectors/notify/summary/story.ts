/**
 * Words what a notification has to say: first the alerts that caused it, then who has the other alerts, and last the
 * alerts that are over. Every channel tells this same story, at its own length.
 *
 * Two inaccuracies are accepted. A later preview or an edited chat message may name the alerts in another order, and may
 * no longer say who escalated or why an alert ended. If the two levels of a check have different policies, each policy
 * reports the downgrade, so a channel that serves both policies hears of it twice.
 */

import { isTrouble } from '#base/lib/text/alert-places.ts';
import { counted } from '#base/lib/text/counted.ts';
import {
  endedBy,
  ENDING_WORDS,
  requestEndText,
  UNRECOVERED_ENDINGS,
} from '#base/lib/text/endings.ts';
import { severityBeforeRise } from '#base/lib/text/intake-text.ts';
import { COMMENT_MAX, listText, oneLine } from '#base/lib/text/message-words.ts';
import type { DescribedAlert } from '#base/lib/text/problem-text.ts';
import { timeText } from '#base/lib/text/reader-time.ts';
import { ACK_ENDED, isAckNotice, isNotice } from '#commands/notifications/decisions.ts';
import type { Notification, NotifiedAlert } from '#state/state.ts';
import { groupByInterruptibly } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { catchAllReasonOf } from './catch-all.ts';
import { noteLinesOf, type NoteLines } from './notes.ts';
import { listingOf, Phrases, type Extent, type Listing } from './phrases.ts';
import { sectionsOf, type Downgrade, type Sections, type Summarized } from './sections.ts';
import { severityOf } from './severity.ts';
import { unansweredOf, type Unanswered } from './unanswered.ts';

/** With more authors than this, one sentence names the first authors together. */
const AUTHORS_MAX = 3;

export interface Story {
  readonly notification: Summarized['notification'];
  readonly phrases: Phrases;
  /** What the message is about. `update` means that some alerts have ended while other alerts still fire. */
  readonly topic: 'firing' | 'downgraded' | 'update' | 'resolved' | 'expired' | 'ended' | 'closed';
  readonly leading: Listing;
  /** The alerts of `leading` that have returned after a short resolution. */
  readonly returned: Listing;
  /** The names of the people who have acknowledged the alerts of the topic. Empty if nobody has. */
  readonly owners: string;
  /** In the notice of an acknowledgement or a take-over, its comment. Otherwise empty. */
  readonly comment: string;
  readonly downgraded: Listing;
  /** Words such as `from critical to warning`. */
  readonly fall: string;
  /** Words such as `from warning to critical`, if the severity of the first alert has risen at its intake. Otherwise empty. */
  readonly rise: string;
  readonly open: Listing;
  readonly acknowledged: readonly (readonly [authors: string, alerts: Listing])[];
  /** When the first of the held alerts among `acknowledged` pages. Infinity if none of them is held. */
  readonly heldUntil: number;
  readonly resolved: Listing;
  /** The alerts that have ended without a recovery, with one item for each ending that occurs. */
  readonly unrecovered: readonly Unrecovered[];
  /** The firing alerts whose series have stopped reporting, and the time since which none of them has had a reading. */
  readonly noData: Listing;
  readonly noDataSince: number;
  /** The firing alerts whose source has fallen silent. They fire only because nobody has answered. */
  readonly unreported: Listing;
  /** Who asked for the escalation step that sends the message. Empty if nobody did. */
  readonly requester: string;
  /** Who has reassigned the alerts to the policy that sends the message. Empty if nobody has. */
  readonly reassigner: string;
  /** Why a catch-all gets the alerts of another team. Empty for any other message. */
  readonly catchAllReason: string;
  /** Absent unless a later step sends the message, and people who were paged before have not answered. */
  readonly unanswered: Unanswered | undefined;
  readonly note: NoteLines;
  /** Why the request for help that the message is about has ended. Empty for any other message. */
  readonly requestEnd: string;
  /** Absent unless the message has unacknowledged alerts whose acknowledgement has expired. */
  readonly expiredAcks: ExpiredAcks | undefined;
  /** The firing alerts, in the order in which the message names them. */
  readonly firing: readonly NotifiedAlert[];
}

interface Unrecovered {
  readonly ending: (typeof UNRECOVERED_ENDINGS)[number];
  readonly alerts: Listing;
  /** The names of the people who have closed the alerts, or have forgotten their series. */
  readonly authors: string;
}

interface ExpiredAcks {
  /** The names of the people who had the alerts. The reader comes first, as `You`. */
  readonly authors: string;
  readonly alerts: Listing;
  /** Whether the alerts are exactly the alerts that the headline names. */
  readonly areInHeadline: boolean;
  /** Whether holds had acknowledged all of the alerts. */
  readonly wereHeld: boolean;
}

export function* storyOf(delivery: Summarized): Interruptible<Story> {
  const { notification } = delivery;
  const authors = new Map<string, string>();
  for (const [fingerprint, author] of notification.onCall?.acknowledged ?? []) {
    authors.set(fingerprint, author);
    yield;
  }
  const sections = yield* sectionsOf(delivery, authors);
  const fallen = sections.downgrades.map(({ alert }) => alert);
  const leading = yield* listingOf(sections.leading);
  const downgraded = yield* listingOf(fallen);
  const open = yield* listingOf(sections.open);
  const resolved = yield* listingOf(sections.ended.get('resolved') ?? []);
  // The sentence about a downgrade names both severities itself.
  for (const kind of downgraded.kinds)
    kind.context = kind.context.filter((name) => name !== 'severity');
  const acknowledged = yield* listingsByAuthor(sections.acknowledged, authors);
  const phrases = new Phrases(delivery);
  const firing = sections.leading
    .concat(fallen, sections.open, sections.acknowledged)
    .filter((alert) => !alert.resolved);
  const stopped: readonly DescribedAlert[] = firing.filter(
    (alert: DescribedAlert) => alert.noDataSince !== undefined,
  );
  const noData = yield* listingOf(stopped);
  const unrecovered = yield* unrecoveredOf(delivery, sections);
  const lists = { leading, downgraded, open, resolved };
  yield* phrases.prepare([
    ...Object.values(lists),
    ...unrecovered.map(({ alerts }) => alerts),
    ...acknowledged.map(([, alerts]) => alerts),
  ]);
  const end = firing.length > 0 ? 'update' : ENDING_WORDS[unrecovered[0]?.ending ?? 'resolved'];
  const owners = yield* groupByAuthor(leading.count > 0 ? sections.leading : fallen, authors);
  return {
    ...lists,
    notification,
    phrases,
    topic: leading.count > 0 ? 'firing' : downgraded.count > 0 ? 'downgraded' : end,
    owners: owners.has('') ? '' : namesText([...owners.keys()]),
    returned: yield* listingOf(sections.returned),
    comment: commentOf(delivery, authors),
    fall: fallText(sections.downgrades),
    rise: riseText(delivery, sections.leading[0]),
    acknowledged,
    heldUntil: yield* firstEndOfHolds(delivery, sections.acknowledged),
    unrecovered,
    firing,
    noData,
    noDataSince: stopped.reduce((latest, { noDataSince = 0 }) => Math.max(latest, noDataSince), 0),
    unreported: yield* unreportedOf(delivery, firing),
    requester: requesterOf(delivery),
    reassigner: reassignerOf(delivery),
    catchAllReason: catchAllReasonOf(delivery),
    unanswered: yield* unansweredOf(delivery),
    note: yield* noteLinesOf(delivery, firing, phrases),
    requestEnd: requestEndOf(delivery),
    expiredAcks: yield* expiredAcksOf(delivery, firing, leading.count || fallen.length, authors),
  };
}

/** A page by hand has a group of its own, so it is the only alert of its message. */
function requestEndOf({ notification: { alerts }, state }: Summarized): string {
  const [only] = alerts;
  return state && only?.resolved && alerts.length === 1
    ? requestEndText(state(), only.fingerprint)
    : '';
}

function* unreportedOf(
  { notification, state }: Summarized,
  firing: readonly NotifiedAlert[],
): Interruptible<Listing> {
  const alerts: NotifiedAlert[] = [];
  for (const alert of firing) {
    yield;
    const since = state && get(state().alerts, alert.fingerprint)?.unreportedSince;
    if (since !== undefined && since <= notification.decidedAt) alerts.push(alert);
  }
  return yield* listingOf(alerts);
}

function riseText({ notification, state }: Summarized, alert: NotifiedAlert | undefined): string {
  if (state === undefined || alert === undefined || isNotice(notification.reason)) return '';
  const former = severityBeforeRise(state(), alert.fingerprint);
  return former === null ? '' : `from ${former} to ${oneLine(severityOf(alert.labels))}`;
}

/** The headline names the first `headlineCount` alerts of `firing`. */
function* expiredAcksOf(
  { notification, state }: Summarized,
  firing: readonly NotifiedAlert[],
  headlineCount: number,
  authors: Authors,
): Interruptible<ExpiredAcks | undefined> {
  const names = new Set<string>();
  const alerts = [] as NotifiedAlert[];
  let wereHeld = true;
  for (const alert of firing) {
    yield;
    const ack = state && get(state().alerts, alert.fingerprint)?.expiredAck;
    // The edit or preview of an earlier message must not mention a later expiry.
    if (ack === undefined || ack.expiresAt > notification.decidedAt) continue;
    if (authors.has(alert.fingerprint)) continue;
    names.add(ack.author);
    alerts.push(alert);
    wereHeld &&= ack.isHeld === true;
  }
  if (alerts.length === 0) return undefined;
  const areInHeadline =
    alerts.length === headlineCount && alerts.at(-1) === firing[headlineCount - 1];
  return {
    authors: namesText(
      names.delete(notification.onCall?.person ?? '') ? ['You', ...names] : [...names],
    ),
    alerts: yield* listingOf(alerts),
    areInHeadline,
    wereHeld,
  };
}

function* firstEndOfHolds(
  { state }: Summarized,
  alerts: readonly NotifiedAlert[],
): Interruptible<number> {
  let first = Infinity;
  for (const { fingerprint } of alerts) {
    yield;
    const ack = state && get(state().acks, fingerprint);
    if (ack?.isHeld === true) first = Math.min(first, ack.expiresAt);
  }
  return first;
}

/** A notice is about the acknowledgements of one author, so the comment of its first alert stands for all of them. */
function commentOf({ notification, state }: Summarized, authors: Authors): string {
  const [fingerprint = ''] = notification.firing;
  const ack =
    state && isAckNotice(notification.reason) ? get(state().acks, fingerprint) : undefined;
  return ack && ack.author === authors.get(fingerprint) ? oneLine(ack.comment, COMMENT_MAX) : '';
}

function* unrecoveredOf(
  { state }: Summarized,
  { ended }: Sections,
): Interruptible<readonly Unrecovered[]> {
  const found: Unrecovered[] = [];
  for (const ending of UNRECOVERED_ENDINGS) {
    const alerts = ended.get(ending);
    if (alerts === undefined) continue;
    const byAuthor = yield* groupByInterruptibly(
      alerts,
      ({ fingerprint }) => endedBy(state && get(state().alerts, fingerprint)) ?? 'somebody',
    );
    const authors = namesText([...byAuthor.keys()]);
    found.push({ ending, alerts: yield* listingOf(alerts), authors });
  }
  return found;
}

function requesterOf({ notification: { group, onCall, reason }, state }: Summarized): string {
  const escalation = state && get(state().groups, group)?.escalation;
  if (reason !== 'escalation step' || escalation?.requestedStep === undefined) return '';
  const { author, step } = escalation.requestedStep;
  return onCall?.round === escalation.round && onCall.step === step ? oneLine(author) : '';
}

/** Returns who has reassigned the alerts to the policy that sends the message, or the empty string if nobody has. */
export function reassignerOf({
  notification: { firing, group, reason },
  state,
}: Summarized): string {
  if (reason !== 'escalation step' || !state || !get(state().groups, group)?.isReassignment)
    return '';
  const { firedIndex = 0, reassigned } = get(state().alerts, firing[0] ?? '') ?? {};
  // After a recovery, the news is that the alert has returned.
  return reassigned !== undefined && firedIndex <= reassigned.index
    ? oneLine(reassigned.author)
    : '';
}

type Authors = ReadonlyMap<string, string>;

/** Returns the alerts by their author. The alerts that nobody has acknowledged are under the empty name. */
function* groupByAuthor(
  alerts: readonly NotifiedAlert[],
  authors: Authors,
): Interruptible<ReadonlyMap<string, readonly NotifiedAlert[]>> {
  return yield* groupByInterruptibly(alerts, ({ fingerprint }) => authors.get(fingerprint) ?? '');
}

function namesText(names: readonly string[]): string {
  const first = names.slice(0, AUTHORS_MAX).map((name) => oneLine(name));
  return listText(first, names.length);
}

function* listingsByAuthor(
  alerts: readonly NotifiedAlert[],
  authors: Authors,
): Interruptible<Story['acknowledged']> {
  const groups = yield* groupByAuthor(alerts, authors);
  if (groups.size > AUTHORS_MAX) return [[namesText([...groups.keys()]), yield* listingOf(alerts)]];
  const lists: [string, Listing][] = [];
  for (const [name, own] of groups) lists.push([oneLine(name), yield* listingOf(own)]);
  return lists;
}

function fallText(downgrades: readonly Downgrade[]): string {
  const { from = '', to = '' } = downgrades[0] ?? {};
  return downgrades.every((each) => each.from === from && each.to === to)
    ? `from ${oneLine(from)} to ${oneLine(to)}`
    : 'to a lower severity';
}

/** Returns the first line of a message: what has happened, and where. */
export function headline(story: Story, extent: Extent): string {
  const { firing, leading, phrases, resolved, topic } = story;
  if (story.requestEnd !== '') return story.requestEnd;
  if (topic === 'firing') return phrases.line(leading, extent);
  if (topic === 'resolved') return phrases.line(resolved, extent);
  if (topic === 'downgraded') return downgradeLine(story, extent);
  const [unrecovered] = unrecoveredLines(story, extent.alerts);
  if (unrecovered !== undefined) return unrecovered;
  const others = counted(firing.length, 'other alert remains', 'other alerts remain');
  return `${resolvedLine(story, extent)}; ${others}`;
}

/** Returns a sentence for each way in which alerts have ended without a recovery. */
function unrecoveredLines({ phrases, unrecovered }: Story, max: number): readonly string[] {
  return unrecovered.map(({ alerts, authors, ending }) => {
    const [is, was, its] =
      alerts.kinds.length === 1 ? ['is', 'was', 'its'] : ['are', 'were', 'their'];
    if (ending === 'test expired')
      return `${phrases.names(alerts, max)} was a test, and has ended without an answer.`;
    const words = {
      expired: alerts.kinds.every(({ first }) => isTrouble(first[0].labels))
        ? `${is} no longer detected`
        : `${is} no longer reported by ${its} sender`,
      'page expired': `${was} not closed within a day`,
      edited: `${was} ended by a change of the configuration`,
      forgotten: `${was} ended by ${authors}, who told Tocsin to forget ${its} series`,
      closed: `${was} closed by ${authors}`,
    };
    return `${phrases.names(alerts, max)} ${words[ending]}. The problem may remain.`;
  });
}

export function resolvedLine({ phrases, resolved }: Story, { alerts }: Extent): string {
  return `${phrases.names(resolved, alerts)} ${resolved.kinds.length === 1 ? 'is' : 'are'} resolved`;
}

function downgradeLine({ downgraded, fall, phrases }: Story, extent: Extent): string {
  const [kind] = downgraded.kinds;
  // The summary of a resolved alert describes the higher severity, which is over.
  const problem = kind?.first[0].resolved === false ? phrases.problemSuffix(kind, extent) : '';
  return `${phrases.names(downgraded, extent.alerts)} fell ${fall}${problem}`;
}

/** Returns the sentence that says who has the alerts of the headline, or else who has passed them on, if anybody. */
export function ownerLines(story: Story): readonly string[] {
  const { notification, owners, reassigner, requester, topic } = story;
  const { decidedAt, onCall, reason } = notification;
  if (reason === ACK_ENDED && topic === 'firing') {
    const pages = onCall?.escalation === undefined ? '' : ' Pages go to whoever is on call.';
    return [`Your acknowledgement ran out.${pages}`];
  }
  if (owners === '' && requester !== '') return [`${requester} has escalated this to you.`];
  if (owners === '' && story.catchAllReason !== '')
    return [`You get this because ${story.catchAllReason}.`];
  if (owners === '') return reassigner === '' ? [] : [`${reassigner} has reassigned this to you.`];
  if (reason === 'taken over')
    return [`${owners} has taken over from you. Later pages still go to whoever is on call.`];
  if (reason === 'acknowledged') return [`Acknowledged by ${owners}.`];
  // These words are also true of a held alert, which its owner may not have seen yet.
  const hasIt = `${whoHas(owners, notification)} ${reason === 'digest' && story.leading.count > 1 ? 'them' : 'it'}.`;
  if (onCall?.heldUntil === undefined) return [hasIt];
  const until = timeText(onCall.heldUntil, decidedAt, story.phrases.zone);
  return [`${hasIt} It is held until ${until} at most.`];
}

/** Returns the sentence that says who has not answered, unless another sentence says why the reader is paged. */
export function unansweredLines(story: Story): readonly string[] {
  const { expiredAcks, owners, requester, unanswered } = story;
  if (unanswered === undefined || owners + requester !== '' || expiredAcks !== undefined) return [];
  const { names, span } = unanswered;
  // Nobody can answer a member that has no majority, so these people may be at work on the problem.
  if (story.notification.sentAloneBy !== undefined)
    return [`${namesText(names)} ${names.length > 1 ? 'were' : 'was'} paged ${span} ago.`];
  return [`${namesText(names)} ${names.length > 1 ? 'have' : 'has'} not answered for ${span}.`];
}

/** Returns words such as `ben has` or `ana, ben have`, and `You have` if the reader is the only owner. */
function whoHas(owners: string, { onCall }: Notification, adverb = ''): string {
  if (owners === onCall?.person) return `You${adverb} have`;
  return `${owners}${adverb} ${owners.includes(', ') ? 'have' : 'has'}`;
}

/** Returns the sentence that says how the severity of the first alert has risen, if it has. */
function riseLines({ leading, rise }: Story): readonly string[] {
  if (rise === '') return [];
  return [`The severity${leading.count > 1 ? ' of the first alert' : ''} rose ${rise}.`];
}

/** Returns the sentence that says which alerts of the headline have returned, unless somebody already has them. */
function returnLines(
  { leading, owners, phrases, returned }: Story,
  max: number,
): readonly string[] {
  if (returned.count === 0 || owners !== '') return [];
  if (returned.count < leading.count) return [`Firing again: ${phrases.places(returned, max)}.`];
  return [returned.count === 1 ? 'The alert has returned.' : 'The alerts have returned.'];
}

/** Returns the sentence that says who had the alerts whose acknowledgement has expired, if there are such alerts. */
function expiredAckLines({ expiredAcks, phrases }: Story, max: number): readonly string[] {
  if (expiredAcks === undefined) return [];
  const { alerts, areInHeadline, authors, wereHeld } = expiredAcks;
  const what = areInHeadline ? 'it' : phrases.places(alerts, max);
  return [`${authors} had ${what}, but the ${wereHeld ? 'hold' : 'acknowledgement'} ran out.`];
}

/** Returns the sentence that says since when firing alerts have had no data, if there are such alerts. */
function noDataLines(story: Story, max: number): readonly string[] {
  const { noData, noDataSince, notification, phrases } = story;
  if (noData.count === 0) return [];
  const isAboutAll = noData.count === story.firing.length && story.topic === 'firing';
  const source = isAboutAll ? '' : ` for ${phrases.places(noData, max)}`;
  return [`No data${source} since ${timeText(noDataSince, notification.decidedAt, phrases.zone)}.`];
}

function unreportedLines(story: Story, max: number): readonly string[] {
  const { firing, phrases, topic, unreported } = story;
  if (unreported.count === 0) return [];
  const isHeadline = topic === 'firing' && unreported.count === firing.length;
  const which = isHeadline ? 'this' : phrases.places(unreported, max);
  return [`The sender no longer reports ${which}, but has reported no recovery.`];
}

/** Returns the sentences that follow the headline and its owners. Each names at most `max` alerts. */
export function otherLines(story: Story, max: number): readonly string[] {
  const { acknowledged, downgraded, heldUntil, open, phrases, resolved, topic } = story;
  const hasHeld = heldUntil !== Infinity;
  const about = (words: string, alerts: Listing): readonly string[] =>
    alerts.count === 0 ? [] : [`${words} ${phrases.places(alerts, max)}.`];
  const ownerWords = (authors: string): string => {
    const has = whoHas(authors, story.notification);
    if (authors.includes(', ')) return hasHeld ? has : `Acknowledged by ${authors}:`;
    if (authors === story.owners) return whoHas(authors, story.notification, ' also');
    return hasHeld ? has : `${has} acknowledged`;
  };
  // If the headline has owners, an earlier sentence has already said who has the incident, and until when.
  const endOfHold =
    hasHeld && story.owners === ''
      ? [
          `Held alerts page at ${timeText(heldUntil, story.notification.decidedAt, phrases.zone)}, or sooner if the acknowledged alerts end, unless somebody acknowledges them.`,
        ]
      : [];
  const isAboutFiring = topic === 'firing' || topic === 'downgraded';
  const unrecovered = unrecoveredLines(story, max);
  const hasDowngrade = topic === 'firing' && downgraded.count > 0;
  return [
    ...riseLines(story),
    ...returnLines(story, max),
    ...(isAboutFiring && story.notification.reason !== ACK_ENDED
      ? expiredAckLines(story, max)
      : []),
    ...noDataLines(story, max),
    ...unreportedLines(story, max),
    ...about(topic === 'firing' ? 'Also firing:' : 'Still open:', open),
    ...(hasDowngrade ? [`${downgradeLine(story, { alerts: max, characters: 0 })}.`] : []),
    ...acknowledged.flatMap(([authors, alerts]) => about(ownerWords(authors), alerts)),
    ...endOfHold,
    // Unless the message is about firing alerts, its headline is the first of these sentences.
    ...unrecovered.slice(isAboutFiring ? 0 : 1),
    ...(isAboutFiring || unrecovered.length > 0 ? about('No longer firing:', resolved) : []),
  ];
}
