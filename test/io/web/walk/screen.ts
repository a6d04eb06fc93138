/** One browser window of the walk. Each step waits until the page is at rest, and returns what the page then shows. */

import { fileURLToPath } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { openPage } from '../browser.ts';
import type { Role, Sample } from './sample.ts';

export interface Control {
  readonly name: string;
  /** The tags and classes of the control and its ancestors. */
  readonly path: string;
  /** Whether the control is a row, a cell or a chip, whose text is data and not the name of an action. */
  readonly isRow: boolean;
  /** Whether the control submits a form, or confirms a dialog that deletes. */
  readonly confirms: boolean;
  /** Whether the control is a button in a form, such as "Add a step". */
  readonly editsForm: boolean;
  /** The title of the control's form or dialog if the last step has opened it, and otherwise null. */
  readonly opensWith: string | null;
}

/** What the page shows after a step, and what has happened during the step. `look` in in-page.js makes it. */
export interface Sight {
  readonly address: string;
  readonly heading: string;
  /** The titles of the open dialogs. */
  readonly dialogs: readonly string[];
  readonly links: readonly string[];
  readonly controls: readonly Control[];
  /** The texts of the errors on the screen. */
  readonly errors: readonly string[];
  /** The texts of the errors at the fields of a form. */
  readonly fieldErrors: readonly string[];
  readonly isTooWide: boolean;
  /** The settings that the browser has stored, such as the theme. */
  readonly settings: string;
  /** The error responses of the API, each beginning with its status. */
  readonly refusals: readonly string[];
  /** The requests for a preview that have been answered. */
  readonly previews: readonly string[];
  /** The requests that have saved something. */
  readonly saves: readonly string[];
  /** The requests that would have changed something, and were not sent. */
  readonly heldBack: readonly string[];
  /** The errors in the console. */
  readonly complaints: readonly string[];
}

const IN_PAGE = fileURLToPath(new URL('in-page.js', import.meta.url));
/** This line of the console does not say which request has failed, so the walk reports the response itself. */
const ERROR_STATUS = /^Failed to load resource: the server responded/;
/** A page that is still busy after this time hangs. */
const HANG_MS = 120_000;

export class Screen {
  readonly #page: Page;
  readonly #url: string;
  readonly #complaints: readonly string[];
  #complaintsSeen = 0;
  readonly #missingFiles: string[] = [];

  private constructor(page: Page, url: string, complaints: readonly string[]) {
    this.#page = page;
    this.#url = url;
    this.#complaints = complaints;
    page.on('response', (response) => {
      const isFile = response.request().resourceType() !== 'fetch';
      if (isFile && response.status() >= 400) this.#missingFiles.push(response.url());
    });
    // The browser asks before it leaves a form with unsaved changes.
    page.on('dialog', (dialog) => void dialog.accept());
  }

  static async open(browser: Browser, sample: Sample, role: Role, width: number): Promise<Screen> {
    const { complaints, page } = await openPage(browser, 'about:blank', {
      storageState: sample.sessions[role],
      viewport: { width, height: 800 },
      timezoneId: 'Europe/Berlin',
      permissions: ['clipboard-write'],
    });
    await page.addInitScript({ path: IN_PAGE });
    return new Screen(page, sample.url, complaints);
  }

  /** Loads the application anew, without the settings that earlier presses have stored. */
  async load(address: string): Promise<Sight> {
    const url = `${this.#url}/${address}`;
    if (this.#page.url() === 'about:blank') await this.#page.goto(url);
    else {
      await this.#page.evaluate(
        `localStorage.clear(); history.replaceState(null, '', ${JSON.stringify(url)})`,
      );
      await this.#page.reload();
    }
    return this.#look();
  }

  /** Follows a link within the loaded application. */
  async go(hash: string): Promise<Sight> {
    await this.#page.evaluate(`walk.go(${JSON.stringify(hash)})`);
    return this.#look();
  }

  /** Clicks the control that had this index in the last sight. Only if `isSave` is set may the press change anything. */
  async press(index: number, isSave: boolean): Promise<Sight> {
    const cover = await this.#page.evaluate<string | null>(`walk.press(${index}, ${isSave})`);
    const sight = await this.#look();
    if (cover === null) return sight;
    return { ...sight, errors: [...sight.errors, `a button that is covered by ${cover}`] };
  }

  async cancelDialog(): Promise<Sight> {
    await this.#page.keyboard.press('Escape');
    return this.#look();
  }

  close(): Promise<void> {
    return this.#page.context().close();
  }

  async #look(): Promise<Sight> {
    const giveUpAt = Date.now() + HANG_MS;
    while (!(await this.#isAtRest())) {
      if (Date.now() < giveUpAt) continue;
      const unfinished = await this.#page.evaluate<readonly string[]>('walk.unfinished()');
      throw new Error(`the page hangs, and still waits for: ${unfinished.join(', ')}`);
    }
    const sight = await this.#page.evaluate<Omit<Sight, 'complaints'>>('walk.look()');
    const complaints = this.#complaints.slice(this.#complaintsSeen);
    this.#complaintsSeen += complaints.length;
    const missing = this.#missingFiles.splice(0).map((url) => `${url} is missing`);
    return {
      ...sight,
      complaints: [...complaints.filter((each) => !ERROR_STATUS.test(each)), ...missing],
    };
  }

  #isAtRest(): Promise<boolean> {
    return this.#page.evaluate<boolean>('walk.isAtRest()').catch((error: Error) => {
      // A button has loaded another page.
      if (/context was destroyed/.test(error.message)) return false;
      throw error;
    });
  }
}
