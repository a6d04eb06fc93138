/**
 * Walks through the web interface. It opens each address, saves the form there, presses the other buttons, and queues
 * the links that it sees. An error does not end the walk, so that one run reports all errors.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Sample, Stored } from './sample.ts';
import type { Control, Screen, Sight } from './screen.ts';
import { isPast, partsOf, Quota, Shapes } from './shapes.ts';

export interface Bounds {
  /** How many addresses of the same shape are opened. */
  readonly addressesPerShape: number;
  /** How many buttons are pressed in a row, each of which the previous button has revealed. */
  readonly depth: number;
}

export interface Findings {
  /** Each failure names the address, and the buttons that were pressed there. */
  readonly failures: string[];
  /** The addresses at which a page with a heading has appeared. */
  readonly opened: Set<string>;
  /** The shapes of the titles of the dialogs that were open. */
  readonly dialogs: Set<string>;
  /** The previews and the saves that the server has answered, such as `POST /tocsin/v1/preview`. */
  readonly requests: Set<string>;
}

/** A list may have a button for each of its items, under names that the shapes do not recognize as data. */
const NAMES_PER_PATH_MAX = 10;
/** With more addresses, the shapes probably take some data for a word of the application. The walk then fails. */
const ADDRESSES_MAX = 600;

export class Walker {
  readonly #screen: Screen;
  readonly #sample: Sample;
  readonly #bounds: Bounds;
  readonly #shapes: Shapes;
  readonly #queue: string[] = [];
  readonly #addresses: Quota;
  readonly #controls = new Quota(NAMES_PER_PATH_MAX);
  readonly #reported = new Set<string>();
  readonly #found: Findings = {
    failures: [],
    opened: new Set(),
    dialogs: new Set(),
    requests: new Set(),
  };

  /** The definitions and silences after the last save, and the newest entry of the audit trail at that time. */
  #stored: Stored;
  #lastChange = '';

  /** The address that is being explored, and the names of the buttons that were pressed since it was opened. */
  #address = '';
  #pressed: string[] = [];
  /** What the page shows. Null means that the page has to be loaded anew. */
  #sight: Sight | null = null;
  /** Whether a button has edited a form since the address was opened. */
  #hasDraft = false;
  /** The browser's settings before any button was pressed. */
  #firstSettings = '';

  constructor(screen: Screen, sample: Sample, stored: Stored, bounds: Bounds) {
    this.#screen = screen;
    this.#sample = sample;
    this.#stored = stored;
    this.#bounds = bounds;
    this.#shapes = new Shapes(stored);
    this.#addresses = new Quota(bounds.addressesPerShape);
  }

  /** Explores these addresses, and all addresses to which they lead. */
  async walk(addresses: readonly string[]): Promise<Findings> {
    this.#lastChange = await this.#sample.readLastChange();
    for (const address of addresses) this.#enqueue(address);
    // The queue grows during the loop.
    for (const address of this.#queue) {
      if (this.#queue.length > ADDRESSES_MAX)
        throw new Error(`too many addresses, such as ${this.#queue.at(-1)}`);
      this.#address = address;
      try {
        const sight = await this.#open();
        if (sight.heading !== '') this.#found.opened.add(address);
        if (!isPast(address)) await this.#explore(sight, []);
      } catch (error) {
        this.#fail(String(error));
        this.#sight = null;
      }
      await this.#expectNoChange();
    }
    return this.#found;
  }

  /** The page holds back each change that it sends with `fetch`. This notices a change that has taken another way. */
  async #expectNoChange(): Promise<void> {
    const lastChange = await this.#sample.readLastChange();
    if (lastChange === this.#lastChange) return;
    this.#fail(`a button has changed the sample: ${lastChange}`);
    this.#lastChange = lastChange;
    this.#stored = await this.#sample.readStored();
  }

  #enqueue(address: string): void {
    const newShapes = this.#shapes
      .ofAddress(address)
      .filter((shape) => this.#addresses.take(shape, address));
    if (newShapes.length > 0) this.#queue.push(address);
  }

  /** Tries the controls of `sight` that the walk has not seen before. `trail` has the presses that lead to `sight`. */
  async #explore(sight: Sight, trail: readonly Control[]): Promise<void> {
    const save = sight.controls.find(savesEdit);
    const goesOn = trail.length < this.#bounds.depth;
    const others = sight.controls.filter(
      (each) => goesOn && mayPress(each) && this.#isNew(each, sight),
    );
    // The form is saved first, while no other button has edited it.
    if (save !== undefined) await this.#save(save);
    for (const control of others) {
      if (!this.#shows(control, sight)) await this.#return(trail);
      // A live update may have removed the control.
      if (!this.#shows(control, sight)) continue;
      const next = await this.#press(control);
      if (this.#sight !== null && pageOf(next) === pageOf(sight))
        await this.#explore(next, [...trail, control]);
      if ((this.#sight?.dialogs.length ?? 0) > sight.dialogs.length) await this.#cancelDialog();
    }
  }

  /** The editors of all kinds share their components, so a control counts as new in the editor of each kind. */
  #isNew(control: Control, { address, dialogs }: Sight): boolean {
    const editor = control.path.startsWith('main') ? partsOf(address).query.get('edit') : '';
    const place = dialogs.length > 0 ? this.#shapes.ofName(dialogs.join(' ')) : editor;
    return this.#controls.take(`${place} ${control.path}`, this.#nameOf(control));
  }

  #nameOf({ isRow, name }: Control): string {
    return isRow ? '*' : this.#shapes.ofName(name);
  }

  /** Whether the browser is still on the page of `earlier`, and still shows its control. */
  #shows(control: Control, earlier: Sight): boolean {
    return (
      this.#sight !== null && pageOf(this.#sight) === pageOf(earlier) && this.#indexOf(control) >= 0
    );
  }

  #indexOf(control: Control): number {
    const isAlike = (other: Control): boolean =>
      other.path === control.path && this.#nameOf(other) === this.#nameOf(control);
    return this.#sight?.controls.findIndex(isAlike) ?? -1;
  }

  /** Opens the address again, and repeats the presses of the trail. */
  async #return(trail: readonly Control[]): Promise<void> {
    await this.#open();
    for (const control of trail) if (this.#indexOf(control) >= 0) await this.#press(control);
  }

  /** Following a link is faster than loading the page, but only loading removes all that earlier presses have left. */
  async #open(): Promise<Sight> {
    const now = this.#sight;
    const isClean =
      now !== null &&
      !this.#hasDraft &&
      now.dialogs.length === 0 &&
      now.settings === this.#firstSettings &&
      !isPast(now.address);
    this.#pressed = [];
    this.#hasDraft = false;
    if (isClean && !isPast(this.#address)) return this.#note(await this.#screen.go(this.#address));
    const sight = await this.#screen.load(this.#address);
    this.#firstSettings = sight.settings;
    return this.#note(sight);
  }

  async #press(control: Control, isSave = false): Promise<Sight> {
    const dialogsBefore = this.#sight?.dialogs.length ?? 0;
    this.#pressed.push(control.name);
    const next = await this.#screen.press(this.#indexOf(control), isSave);
    if (control.editsForm && !isSave && next.dialogs.length <= dialogsBefore) this.#hasDraft = true;
    return this.#note(next);
  }

  async #cancelDialog(): Promise<void> {
    this.#pressed.push('Escape');
    this.#note(await this.#screen.cancelDialog());
  }

  async #save(control: Control): Promise<void> {
    await this.#expectNoChange();
    const dialogsBefore = this.#sight?.dialogs.length ?? 0;
    const { dialogs } = await this.#press(control, true);
    if (dialogs.length > dialogsBefore)
      this.#fail(`a save without an edit has opened "${dialogs.at(-1)}"`);
    const before = this.#stored;
    const after = await this.#sample.readStored();
    for (const key of Object.keys({ ...before, ...after })) {
      if (isDeepStrictEqual(before[key], after[key])) continue;
      const [from, to] = [before, after].map((each) => JSON.stringify(each[key]));
      this.#fail(`a save without an edit has changed ${key} from ${from} to ${to}`);
    }
    this.#stored = after;
    this.#lastChange = await this.#sample.readLastChange();
  }

  /** Records the errors, the links and the requests of a step. */
  #note(sight: Sight): Sight {
    for (const error of errorsOf(sight, this.#hasDraft)) this.#fail(error);
    for (const title of sight.dialogs) this.#found.dialogs.add(this.#shapes.ofName(title));
    for (const request of [...sight.previews, ...sight.saves]) this.#found.requests.add(request);
    if (!isPast(sight.address)) for (const link of sight.links) this.#enqueue(link);
    // A button has led to another page.
    if (this.#sight !== null && this.#pressed.length > 0 && pageOf(sight) !== pageOf(this.#sight))
      this.#enqueue(sight.address);
    // The page would wait for ever for the answer to a request that was held back.
    this.#sight = sight.heldBack.length > 0 ? null : sight;
    return sight;
  }

  /** An error stays on the screen while further buttons are pressed. It is reported once for each address. */
  #fail(what: string): void {
    const key = `${this.#address} ${what}`;
    if (this.#reported.has(key)) return;
    this.#reported.add(key);
    this.#found.failures.push(`${[this.#address, ...this.#pressed].join(' → ')}: ${what}`);
  }
}

/** Whether the control saves a form that has just opened, and that edits something that exists. */
function savesEdit({ name, opensWith }: Control): boolean {
  return name.startsWith('Save') && opensWith !== null && !/^(?:New|Add)\b/.test(opensWith);
}

/** The walk confirms no form or dialog, apart from the saves of {@link savesEdit}. It cancels dialogs with Escape. */
function mayPress({ confirms, name }: Control): boolean {
  return !confirms && !/^(?:Save\b|Close$|Cancel$)/.test(name);
}

/**
 * A button such as "Add a label" leaves an empty field, which the server rightly refuses. So in a draft, the status 400
 * and the messages at the fields are no errors.
 */
function errorsOf(sight: Sight, hasDraft: boolean): readonly string[] {
  const refusals = sight.refusals.filter((each) => !(hasDraft && each.startsWith('400 ')));
  return [
    ...(hasDraft ? [] : sight.fieldErrors).map((each) => `a field shows: ${each}`),
    ...sight.errors.map((each) => `the screen shows: ${each}`),
    ...refusals.map((each) => `the API answers ${each}`),
    ...sight.complaints.map((each) => `the console shows: ${each}`),
    ...(sight.isTooWide ? ['the page is wider than the screen'] : []),
  ];
}

/** Returns the part of the address that says which page is shown. Filters and open rows are left out. */
function pageOf({ address }: Sight): string {
  const { path, query } = partsOf(address);
  return [isPast(address), path.join('/'), query.get('show'), query.get('edit')].join();
}
