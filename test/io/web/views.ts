/** Tests that every view fits a screen and a phone, and is accessible in the light and the dark theme. */

import type { Page } from 'playwright-core';
import { it } from 'vitest';
import { thorough } from '../../support/thorough.ts';
import { PHONE, SCREENS, show, visit, WIDE } from './browser.ts';
import { expectUsable } from './expectations.ts';

/** One line a view: its address, and a text that shows that its data has arrived. */
export const VIEWS = [
  { address: '#/alerts', shows: 'DatabaseDown' },
  // CheckoutLatencyHigh, with its decisions and readings.
  { address: '#/alerts/2ce10c860f6ccedb', shows: 'was notified by' },
  { address: '#/alerts?by=alertname', shows: 'PaymentErrorsHigh' },
  { address: '#/checks/CheckoutLatencyHigh', shows: 'Readings of the last hour' },
  { address: '#/notifications?edit=receivers', shows: 'Choose how the notifications arrive' },
  { address: '#/checks?edit=intakes&tool=uptime-kuma', shows: 'opens an alert' },
  { address: '#/silences', shows: 'OPS-1182' },
  { address: '#/silences/new?filter={alertname="PaymentErrorsHigh"}', shows: 'Silence 3 alerts' },
  { address: '#/on-call', shows: 'No schedule yet' },
  { address: '#/on-call?show=me', shows: 'Your channels are in your profile' },
  { address: '#/on-call?show=subscriptions', shows: 'A subscription sends' },
  { address: '#/notifications', shows: 'night-mail' },
  { address: '#/notifications?show=receivers&open=night-mail', shows: 'Send a test' },
  { address: '#/routing?labels=severity%3Dcritical', shows: 'Who would be notified' },
  { address: '#/incidents?show=events', shows: 'OPS-1182' },
  { address: '#/incidents', shows: 'DatabaseDown' },
  { address: '#/incidents?show=review', shows: 'The load of each person' },
  { address: '#/cluster', shows: 'works alone' },
  { address: '#/manual/on-call-reference?section=keys', shows: 'a person needs a channel without' },
] as const;

/**
 * Defines one test for each view. `context` returns a page, and the URL of a node that runs the night of scenario.ts. The
 * tests share both with the caller, because a browser and a node take longer to start than these tests take to run.
 */
export function testEveryView(context: () => { readonly page: Page; readonly url: string }): void {
  for (const [i, { address, shows }] of VIEWS.entries()) {
    it(address, async () => {
      const { page, url } = context();
      // The quick run checks the layout on the phone, and runs axe-core on one screen, which alternates between views.
      const screenForAxe = i % 2 === 0 ? PHONE : WIDE;
      await visit(page, `${url}/${address}`);
      for (const screen of thorough(SCREENS, [...new Set([PHONE, screenForAxe])])) {
        await show(page, screen);
        await page.getByText(shows).first().waitFor();
        await expectUsable(page, thorough(true, screen === screenForAxe));
      }
      await show(page, WIDE);
    });
  }
}
