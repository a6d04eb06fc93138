/**
 * Joins the results of a person's channels into pages, as `noise` counts them: a decision is one page, however many
 * channels deliver it, and so is a bundle.
 */

import type { AnnexPage } from '../journal/annexes.ts';
import { pageKey, resultOfPage } from '../messages/pages.ts';
import type { EventOf } from '../timeline/timeline-event.ts';

/** A page to one person. For a bundle, `alerts`, `policy` and `schedule` describe its first notification. */
export interface SentPage extends AnnexPage {
  /** When the first channel accepted the page, or may have delivered it, in epoch milliseconds. */
  readonly at: number;
  /**
   * The time of the first confirmed delivery; absent without such a delivery. If a service accepts the page and confirms
   * it later, this is the time of the acceptance.
   */
  deliveredAt?: number;
  /** The best result of the person's channels. */
  result: ReturnType<typeof resultOfPage>;
  /** The names of the policies whose escalations have sent the page. Only a bundle can have several. */
  readonly policies: string[];
}

interface OpenPage {
  readonly page: SentPage;
  /** The notifications that may have arrived, by id, each with the time at which a service accepted it, if any did. */
  readonly unconfirmed: Map<string, number | undefined>;
}

export class SentPages {
  /** The pages whose result may still change, oldest first. */
  readonly #open = new Set<OpenPage>();
  /** The same pages, by the keys of their decisions and by the ids of their bundles. */
  readonly #byKey = new Map<string, OpenPage>();

  /** Takes the result of one channel. Returns its page, or undefined if all channels so far have rejected the page. */
  take(event: EventOf<'accepted' | 'outcome'>, about: AnnexPage): SentPage | undefined {
    const { at, bundle, notification } = event;
    const key = pageKey(event, about.person);
    const result = resultOfPage(event);
    let open = this.#byKey.get(key) ?? this.#byKey.get(bundle ?? key);
    if (open === undefined) {
      if (result === 'rejected') return undefined;
      open = { page: { ...about, at, result, policies: [] }, unconfirmed: new Map() };
      this.#open.add(open);
    }
    this.#byKey.set(key, open).set(bundle ?? key, open);
    const { page, unconfirmed } = open;
    if (about.policy !== undefined && !page.policies.includes(about.policy))
      page.policies.push(about.policy);
    const acceptedAt = event.what === 'accepted' ? at : unconfirmed.get(notification);
    if (result === 'delivered')
      page.deliveredAt = Math.min(page.deliveredAt ?? at, acceptedAt ?? at);
    if (result === 'unconfirmed') unconfirmed.set(notification, acceptedAt);
    else unconfirmed.delete(notification);
    if (page.result !== 'delivered')
      page.result = result === 'rejected' && unconfirmed.size > 0 ? 'unconfirmed' : result;
    return page.result === 'rejected' ? undefined : page;
  }

  /** Forgets the pages from before `at`. Returns these pages, oldest first, except for the rejected pages. */
  closeBefore(at: number): readonly SentPage[] {
    const closed = [...this.#open].filter(({ page }) => page.at < at);
    for (const each of closed) this.#open.delete(each);
    for (const [key, { page }] of this.#byKey) if (page.at < at) this.#byKey.delete(key);
    return closed.map(({ page }) => page).filter(({ result }) => result !== 'rejected');
  }
}
