/** What Debian's `amtool template render` makes of templates, many in one run. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { recordedAnswers } from '../../../support/recorded.ts';

/** The output, or why there is none. */
export type Rendering =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly why: string };

export interface AmtoolOptions {
  /** `amtool` unless given. */
  readonly program?: 'amtool' | 'amtool-later' | undefined;
  /** JSON as amtool takes it. */
  readonly data: string;
  readonly type?: 'text' | 'html';
  /** Files with templates, one pattern each. */
  readonly globs?: readonly string[];
}

/** Stands between two templates of one run. */
const SEPARATOR = '\u0001-next-\u0001';

/** Templates of one run; a fault ends it, and then its halves run again. */
const BATCH = 64;

/**
 * Renders each template separately. Each must be valid next to the others. A run takes
 * long: those of which `fails` says so get one each, and all others share theirs.
 */
export function amtoolRenderings(
  templates: readonly string[],
  options: AmtoolOptions,
  fails: (template: string) => boolean = () => false,
): readonly Rendering[] {
  // Files of templates are those of amtool's own package, so only amtool can answer.
  if (options.globs !== undefined) return liveRenderings(templates, options, fails);
  return recordedAnswers<Rendering>(templates, {
    program: options.program ?? 'amtool',
    context: [options.data, options.type],
    ask: (some) => liveRenderings(some, options, fails),
    kept: (rendering) => (rendering.ok ? rendering : { ok: false, why: 'refused' }),
  });
}

function liveRenderings(
  templates: readonly string[],
  options: AmtoolOptions,
  fails: (template: string) => boolean,
): readonly Rendering[] {
  const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-render-'));
  try {
    const data = path.join(folder, 'data.json');
    writeFileSync(data, options.data);
    const renderings = new Map<string, Rendering>();
    const render = (some: readonly string[]) => {
      const done = together(some, data, options);
      for (const [i, text] of some.entries()) renderings.set(text, done[i] as Rendering);
    };
    const good = templates.filter((template) => !fails(template));
    for (let at = 0; at < good.length; at += BATCH) render(good.slice(at, at + BATCH));
    for (const template of templates.filter(fails)) render([template]);
    return templates.map((template) => renderings.get(template) as Rendering);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function together(
  templates: readonly string[],
  data: string,
  options: AmtoolOptions,
): readonly Rendering[] {
  const run = spawnSync(
    options.program ?? 'amtool',
    [
      'template',
      'render',
      // It renders nothing without a pattern, even where none is needed.
      ...(options.globs ?? ['/nonexistent/*.tmpl']).map((glob) => `--template.glob=${glob}`),
      `--template.data=${data}`,
      `--template.type=${options.type ?? 'text'}`,
      `--template.text=${templates.map((text) => `{{ if true }}${text}{{ end }}`).join(SEPARATOR)}`,
    ],
    {
      encoding: 'utf8',
      env: { ...process.env, TZ: 'UTC' },
      maxBuffer: 64 * 1_024 * 1_024,
      // Nothing else ends a template that makes text for ever.
      timeout: 30_000,
    },
  );
  if (run.status === 0) {
    const texts = run.stdout.split(SEPARATOR);
    if (texts.length === templates.length) return texts.map((text) => ({ ok: true, text }));
  }
  if (templates.length === 1) return [{ ok: false, why: run.stderr.trim() }];
  const half = Math.ceil(templates.length / 2);
  return [
    ...together(templates.slice(0, half), data, options),
    ...together(templates.slice(half), data, options),
  ];
}
