/**
 * Opens a page of alerts in Chromium, and measures from inside the page when its rows are painted and how busy its main
 * thread is.
 */

import type { Browser, CDPSession, Page } from 'playwright-core';
import { pause, until } from '../cluster/process.ts';

/** Notes the time, since the navigation began, at which the first row was painted. */
const NOTE_FIRST_ROW = `(() => {
  const look = () => {
    if (document.querySelector('tbody td') === null) return requestAnimationFrame(look);
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => { window.rowsAtMs = performance.now(); };
    port2.postMessage(null);
  };
  requestAnimationFrame(look);
})()`;

/** Types one more character, and answers once the frame with its rows is painted. */
const TYPE = `async (character) => {
  const input = document.querySelector('input[type=text], input:not([type])');
  const beganAt = performance.now();
  input.value += character;
  input.dispatchEvent(new InputEvent('input', { bubbles: true }));
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  return performance.now() - beganAt;
}`;

/** Accepts the filter in the field, and answers once the heading, which counts the rows, is another. */
const ACCEPT = `async () => {
  const [input, heading] = ['.filter-bar input', 'h1'].map((each) => document.querySelector(each));
  const before = heading.textContent;
  const beganAt = performance.now();
  input.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true, cancelable: true }));
  while (document.querySelector('h1').textContent === before) {
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  }
  return performance.now() - beganAt;
}`;

export class MeasuredPage {
  readonly page: Page;
  readonly #session: CDPSession;

  private constructor(page: Page, session: CDPSession) {
    this.page = page;
    this.#session = session;
  }

  /** As somebody opens it who has never been there. */
  static async open(browser: Browser, url: string): Promise<MeasuredPage> {
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
    const page = await context.newPage();
    await page.addInitScript(NOTE_FIRST_ROW);
    const session = await context.newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.goto(url);
    // Its policy lets the page evaluate nothing by itself.
    await until(() => page.evaluate<boolean>('window.rowsAtMs !== undefined'));
    return new MeasuredPage(page, session);
  }

  firstRowsMs(): Promise<number> {
    return this.page.evaluate('window.rowsAtMs');
  }

  /** Time on a core of the main thread so far, for scripts, style, layout and paint. */
  async mainThreadMs(): Promise<number> {
    const { metrics } = await this.#session.send('Performance.getMetrics');
    return (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? 0) * 1_000;
  }

  /** The longest time from a key to its rows, and the most that one took of the main thread. */
  async type(text: string): Promise<{ readonly ms: number; readonly threadMs: number }> {
    let ms = 0;
    let threadMs = 0;
    for (const character of text) {
      const before = await this.mainThreadMs();
      const key = `(${TYPE})(${JSON.stringify(character)})`;
      ms = Math.max(ms, await this.page.evaluate<number>(key));
      threadMs = Math.max(threadMs, (await this.mainThreadMs()) - before);
      await pause(60);
    }
    return { ms, threadMs };
  }

  /** From Enter to the rows of a filter that only the server can apply. */
  async filter(text: string): Promise<number> {
    await this.page.fill('.filter-bar input', text);
    await pause(500);
    return this.page.evaluate(`(${ACCEPT})()`);
  }

  async close(): Promise<void> {
    await this.page.context().close();
  }
}
