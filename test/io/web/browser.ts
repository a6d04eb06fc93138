/**
 * A Chromium for tests: the one on PATH, which `npm run test:all` fetches where there is none. Tests of the
 * web interface are skipped without one.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';

const found = spawnSync('sh', ['-c', 'command -v chromium-headless-shell || command -v chromium'], {
  encoding: 'utf8',
});

/** The path of the program, or empty. */
export const CHROMIUM = found.stdout.trim();

export interface Screen {
  readonly width: number;
  readonly colorScheme: 'light' | 'dark';
}

export const WIDE: Screen = { width: 1280, colorScheme: 'light' };
export const PHONE: Screen = { width: 360, colorScheme: 'dark' };

/** What every view is looked at on. */
export const SCREENS: readonly Screen[] = [
  WIDE,
  { width: 1280, colorScheme: 'dark' },
  { width: 360, colorScheme: 'light' },
  PHONE,
];

export function openBrowser(...flags: readonly string[]): Promise<Browser> {
  return chromium.launch({
    executablePath: CHROMIUM,
    // It has no business outside of this machine.
    args: [
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-quic',
      '--disable-sync',
      '--no-first-run',
      // Without this it emulates a graphics card.
      '--disable-gpu',
      ...flags,
    ],
  });
}

export interface OpenPage {
  readonly page: Page;
  /** Errors of scripts, refusals of the policy, and files that are missing. */
  readonly complaints: readonly string[];
}

/** A message is shown for a few seconds, which a test on a busy machine may miss. */
const KEEP_MESSAGES = `{
  const shown = (globalThis.shownMessages = new Set());
  new MutationObserver(() => {
    for (const each of document.querySelectorAll('.messages p')) shown.add(each);
  }).observe(document, { childList: true, subtree: true });
}`;

/** The texts of all messages since the page was loaded. */
export function messagesOf(page: Page): Promise<readonly string[]> {
  return page.evaluate('[...shownMessages].map((each) => each.textContent)');
}

/** A page of its own, as if nobody had been here before. */
export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<OpenPage> {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 800 },
    reducedMotion: 'reduce',
    ...options,
  });
  context.setDefaultTimeout(60_000);
  await context.addInitScript(KEEP_MESSAGES);
  const page = await context.newPage();
  const complaints: string[] = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text());
  });
  await page.goto(url);
  return { page, complaints };
}

/** Resolves after the next frame: the page has then handled a new address or size, and run its effects. */
async function drawn(page: Page): Promise<void> {
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done)))');
}

/** `page.goto` alone may return while the page still shows the view of the previous `#`. */
export async function visit(page: Page, url: string): Promise<void> {
  await page.goto(url);
  await drawn(page);
}

/** `page.url()` learns of a change by the page only later. */
export function hashOf(page: Page): Promise<string> {
  return page.evaluate('location.hash');
}

/** Puts the page on another screen. */
export async function show(page: Page, { width, colorScheme }: Screen): Promise<void> {
  await page.setViewportSize({ width, height: 800 });
  await page.emulateMedia({ colorScheme });
  await drawn(page);
}

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string; readonly failureSummary?: string }[];
}

const require = createRequire(import.meta.url);
const AXE = require.resolve('axe-core/axe.min.js');

/** axe-core works in steps, so what it finds while elements come and go may be of no state of the page. */
const FIND_VIOLATIONS = `(async () => {
  for (;;) {
    let hasChanged = false;
    const observer = new MutationObserver((records) => {
      const nodes = records.flatMap((each) => [...each.addedNodes, ...each.removedNodes]);
      hasChanged ||= nodes.some((node) => node instanceof Element);
    });
    const app = document.getElementById('app');
    if (app !== null) observer.observe(app, { childList: true, subtree: true });
    // The rule on the size of targets belongs to WCAG 2.2, and axe-core runs it only on request.
    const rules = { 'target-size': { enabled: true } };
    // A sticky bar covers a part of whatever is scrolled under it, which says nothing about the size of that target.
    const sticky = [...document.querySelectorAll('*')].filter((each) => getComputedStyle(each).position === 'sticky');
    for (const each of sticky) each.style.position = 'static';
    const { violations } = await axe.run({ resultTypes: ['violations'], rules });
    for (const each of sticky) each.style.removeProperty('position');
    observer.disconnect();
    if (violations.length === 0 || !hasChanged) return violations;
  }
})()`;

/** What axe-core objects to, one line each; empty when everybody can use the page. */
export async function obstacles(page: Page): Promise<readonly string[]> {
  if (await page.evaluate('!globalThis.axe')) await page.evaluate(readFileSync(AXE, 'utf8'));
  const violations = await page.evaluate<readonly Violation[]>(FIND_VIOLATIONS);
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary ?? ''}`),
  );
}

/** Whether the page is wider than its screen, so that a phone would scroll sideways. */
export function isTooWide(page: Page): Promise<boolean> {
  return page.evaluate<boolean>('document.documentElement.scrollWidth > innerWidth');
}

/** Looks only at ordinary words, because a long name, a URL or code has to break somewhere. */
const FIND_BROKEN_WORDS = String.raw`(() => {
  const broken = [];
  const range = document.createRange();
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const text = walker.currentNode;
    if (text.parentElement.closest('code, pre, .label, .hidden-text')) continue;
    for (const { 0: word, index } of text.data.matchAll(/(?<!\S)[A-Za-z]{2,12}(?!\S)/g)) {
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      const lines = [...range.getClientRects()].filter(({ width }) => width > 0);
      if (new Set(lines.map(({ top }) => top)).size > 1) broken.push(word);
    }
  }
  return broken;
})()`;

/** Returns the words that a too narrow column has broken over two lines. */
export function brokenWords(page: Page): Promise<readonly string[]> {
  return page.evaluate(FIND_BROKEN_WORDS);
}
