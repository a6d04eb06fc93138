/**
 * The part of the walk that runs in the browser, before the application's own code. It knows when the page is at rest,
 * lists what the page shows, and keeps each request that would change the sample from leaving the page.
 */

{
  const { document, location } = globalThis;

  /** The application pauses at most this long before a request, for example until the user stops typing. */
  const PAUSE_MAX_MS = 1_000;
  /** Those pauses pass this many times as fast, because they would otherwise take most of the walk's time. */
  const SPEED_UP = 20;
  const CONTROLS = 'button, summary';
  const ERRORS = '.problem, .filter-problem, .messages .failure';
  const FIELD_ERRORS = '.faults p, .at-fault';
  /** What a page shows when its code has formatted a missing value. */
  const MISSING_VALUE = /.{0,40}(?:\bundefined\b|\bNaN\b|\[object Object\]|Invalid Date).{0,40}/;
  /**
   * A date as programs write it. Only fields, code and what users have written may show such a date. So may the page
   * about a lost source: the sample gets no readings, and reports that after ten minutes.
   */
  const ISO_DATE =
    /.{0,40}\b(?<!(?:on the carbon port|over HTTP|has not sent its alert \S+) since )\d{4}-\d\d-\d\d(?!\d).{0,40}/;
  const VERBATIM = 'code, pre, textarea, blockquote';

  const real = {
    fetch: fetch.bind(globalThis),
    setTimeout: setTimeout.bind(globalThis),
    clearTimeout: clearTimeout.bind(globalThis),
  };
  const pauses = new Set();
  const requests = new Set();
  const events = { refusals: [], previews: [], saves: [], heldBack: [] };
  let maySave = false;
  let hasImported = false;
  /** The forms and dialogs that were open before the last press. */
  let earlierForms = new Set();
  /** The controls that the last call of `look` has listed. */
  let listed = [];

  globalThis.setTimeout = (run, ms = 0, ...args) => {
    if (ms > PAUSE_MAX_MS) return real.setTimeout(run, ms, ...args);
    const id = real.setTimeout(() => {
      pauses.delete(id);
      run(...args);
    }, ms / SPEED_UP);
    pauses.add(id);
    return id;
  };
  globalThis.clearTimeout = (id) => {
    pauses.delete(id);
    real.clearTimeout(id);
  };
  // When a button loads another page, the old page is never at rest again.
  globalThis.navigation.addEventListener('navigate', ({ destination, downloadRequest }) => {
    if (!destination.sameDocument && downloadRequest === null)
      requests.add({ line: destination.url });
  });
  // On a slow machine, a request must not fail because it takes long.
  AbortSignal.timeout = () => new AbortController().signal;

  // The browser has no event for `import()`. But vite passes its own error handler to the promise of each import.
  const catchErrors = Reflect.get(Promise.prototype, 'catch');
  Reflect.set(Promise.prototype, 'catch', function (handler) {
    if (String(handler).includes('vite:preloadError')) {
      const request = { line: 'the code of a component' };
      const finish = () => requests.delete(request);
      hasImported = true;
      requests.add(request);
      this.then(finish, finish);
    }
    return catchErrors.call(this, handler);
  });

  /** Says whether a request `reads`, `replaces` something that exists, or `acts` in any other way. */
  const effectOf = (method, url, { body, headers }) => {
    const sent = typeof body === 'string' ? body : '';
    if (method === 'GET' || /(?:preview|dry-run|what-if)$/.test(url.pathname)) return 'reads';
    if (sent.includes('"dryRun":true')) return 'reads';
    if (method === 'PUT' && !new Headers(headers).has('If-None-Match')) return 'replaces';
    return url.pathname.endsWith('/silences') && sent.includes('"id":"') ? 'replaces' : 'acts';
  };

  globalThis.fetch = async (address, init = {}) => {
    const url = new URL(address, location.href);
    const method = init.method ?? 'GET';
    const request = { line: `${method} ${url.pathname}${url.search}` };
    const effect = effectOf(method, url, init);
    if (effect === 'replaces' && maySave) events.saves.push(request.line);
    else if (effect !== 'reads') {
      events.heldBack.push(request.line);
      // The request is never answered, so the page shows no error.
      return new Promise(() => {});
    }
    requests.add(request);
    try {
      const response = await real.fetch(address, init);
      if (response.headers.get('Content-Type')?.includes('event-stream')) return response;
      // The whole body is read here, so that the page has it when the request counts as finished.
      const body = await response.arrayBuffer();
      if (response.type === 'opaqueredirect') return response;
      if (method === 'POST' && effect === 'reads') events.previews.push(request.line);
      if (!response.ok)
        events.refusals.push(
          `${response.status} for ${request.line}: ${new TextDecoder().decode(body)}`,
        );
      return new Response(body.byteLength === 0 ? null : body, response);
    } finally {
      requests.delete(request);
    }
  };

  const all = (selector, root = document) => [...root.querySelectorAll(selector)];
  const shown = (selector, root) =>
    all(selector, root).filter((each) => each.checkVisibility({ visibilityProperty: true }));
  const textOf = (element) => element?.textContent.replaceAll(/\s+/g, ' ').trim() ?? '';
  const topDialog = () => all('dialog[open]').at(-1);
  const formOf = (element) => element.closest('form, dialog');

  /** Returns the tags and first classes of an element and its ancestors, which stand for the component that drew it. */
  const pathOf = (element) => {
    const step = `${element.localName}.${element.classList[0] ?? ''}`;
    const isRoot = element.matches('dialog, main, body');
    return isRoot ? step : `${pathOf(element.parentElement)} ${step}`;
  };

  /** A modal dialog covers all other controls. A control that the user's role may not use only says so. */
  const controls = () =>
    shown(CONTROLS, topDialog()).filter(
      (each) => !each.matches(':disabled, [aria-disabled=true], .messages *'),
    );

  const describe = (control) => {
    const form = formOf(control);
    const heading =
      form?.querySelector('h1, h2') ?? (topDialog() ?? document).querySelector('h1, h2');
    return {
      name: control.getAttribute('aria-label') ?? textOf(control),
      path: pathOf(control),
      isRow: control.matches(':not(.button, [aria-label]):has(> :not(svg))'),
      confirms: control.matches(
        'form button[type=submit], form button:not([type]), dialog .actions .danger',
      ),
      editsForm: control.matches('form button'),
      opensWith: form === null || earlierForms.has(form) ? null : textOf(heading),
    };
  };

  /** Returns each date that is not in the style of `dateText`, and each text whose spelling a style changes. */
  const misspellings = () =>
    shown('body *').flatMap((element) => {
      const own = [...element.childNodes].map((node) => node.nodeValue ?? '').join('');
      if (own.trim() === '' || element.closest(VERBATIM)) return [];
      // A style that makes capitals would write the person `pia` as `Pia`.
      const isRecased = [null, '::first-letter'].some(
        (part) => globalThis.getComputedStyle(element, part).textTransform !== 'none',
      );
      return [...(ISO_DATE.exec(own) ?? []), ...(isRecased ? [`changed capitals in: ${own}`] : [])];
    });

  /** Returns what the page is still waiting for. */
  const unfinished = () => [
    ...[...requests].map(({ line }) => line),
    ...(hasImported ? [] : ['the first import of a view']),
    ...all('link[rel=stylesheet]').flatMap(({ href, sheet }) => (sheet === null ? [href] : [])),
    ...[...pauses].map(() => 'a pause'),
    ...shown('[aria-busy=true], p.empty[role=status]').map((each) => `busy: ${textOf(each)}`),
  ];

  const nextFrame = () =>
    new Promise((done) => globalThis.requestAnimationFrame(() => real.setTimeout(done)));

  globalThis.walk = {
    unfinished,

    /** Resolves to whether the page has nothing to wait for, both now and after the next frame. */
    async isAtRest() {
      const wasAtRest = unfinished().length === 0;
      await nextFrame();
      return wasAtRest && unfinished().length === 0;
    },

    /** Returns what the page shows now, and the events since the previous call. */
    look() {
      const isManual = location.hash.startsWith('#/manual');
      const missing = isManual ? null : MISSING_VALUE.exec(document.body.innerText);
      listed = controls();
      return {
        address: location.search + location.hash,
        heading: textOf(document.querySelector('main h1')),
        dialogs: all('dialog[open]').map((each) => textOf(each.querySelector('h2'))),
        links: shown('a[href]:not([download])')
          .filter(({ origin, pathname }) => origin === location.origin && pathname === '/')
          .map(({ hash, search }) => search + hash),
        controls: listed.map(describe),
        errors: [
          ...shown(ERRORS).map(textOf),
          ...(missing ?? []),
          ...(isManual ? [] : misspellings()),
        ],
        fieldErrors: shown(FIELD_ERRORS).map(textOf),
        isTooWide: document.documentElement.scrollWidth > globalThis.innerWidth,
        settings: JSON.stringify(
          globalThis.localStorage,
          Object.keys(globalThis.localStorage).toSorted(),
        ),
        refusals: events.refusals.splice(0),
        previews: events.previews.splice(0),
        saves: events.saves.splice(0),
        heldBack: events.heldBack.splice(0),
      };
    },

    /**
     * Clicks a control of the last look. Returns the path of the element that hides the control from a finger, or null.
     * Finding and clicking are one step here, so no live update can come between them.
     */
    press(index, isSave) {
      const control = listed[index];
      if (!control.isConnected) return null;
      maySave = isSave;
      earlierForms = new Set(shown('form, dialog'));
      control.scrollIntoView({ block: 'center', inline: 'center', behavior: 'instant' });
      const { height, width, x, y } = control.getClientRects()[0];
      const onTop = document.elementFromPoint(x + width / 2, y + height / 2);
      const isCovered = onTop !== null && !control.contains(onTop) && !onTop.closest('.messages');
      const cover = isCovered ? pathOf(onTop) : null;
      control.focus();
      control.click();
      return cover;
    },

    /** Shows `hash` after a detour through another view, so that no component keeps its state. */
    async go(hash) {
      maySave = false;
      earlierForms = new Set();
      const viewOf = (link) => link.split(/[/?]/)[1];
      const detour = viewOf(hash) === viewOf(location.hash) ? ['#/manual'] : [];
      for (const each of [...detour, hash]) {
        if (location.hash === each) continue;
        const changed = new Promise((done) =>
          globalThis.addEventListener('hashchange', done, { once: true }),
        );
        location.hash = each;
        await changed;
        await new Promise((done) => real.setTimeout(done));
      }
    },
  };
}
