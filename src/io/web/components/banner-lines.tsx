/** Draws the one banner below the header. Each trouble is one line of it, and the worst trouble comes first. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { counted } from '../core/counted.ts';
import { Details } from './details.tsx';
import { Icon } from './icon.tsx';

/** The tones of a line, the worst first. An `info` line is a remark about this cluster, and no trouble. */
const TONES = ['bad', 'warn', 'info'] as const;

/** The banner shows this many troubles and counts the others, so that a phone still has room for the alerts. */
const SHOWN_MAX = 3;

export interface BannerLine {
  /** Tells the line apart from all other lines of the banner. */
  readonly key: string;
  readonly tone: (typeof TONES)[number];
  /** What is wrong, in one short sentence. */
  readonly text: ComponentChildren;
  /** The cause, the consequence and the remedy. The first line shows them at once, and the other lines have a button. */
  readonly details?: ComponentChildren;
  /** Whether a screen reader announces the line. Leave it out if the line has a count or a duration that keeps changing. */
  readonly isAnnounced?: boolean;
}

interface BannerProps {
  /** Lines of the same tone keep this order. */
  readonly lines: readonly BannerLine[];
  /** Whether the banner stays in view while the page scrolls. It then covers the toolbars of the views. */
  readonly isSticky?: boolean;
}

export function BannerLines({ isSticky = false, lines }: BannerProps) {
  const [showsAll, setShowsAll] = useState(false);
  const sorted = TONES.flatMap((tone) => lines.filter((line) => line.tone === tone));
  const [worst] = sorted;
  if (worst === undefined) return null;
  const surplus = sorted.filter(({ tone }) => tone !== 'info').slice(SHOWN_MAX);
  // The button would take as much room as a single line.
  const hidden = showsAll || surplus.length === 1 ? [] : surplus;
  return (
    <section
      class={`banner tone-${worst.tone}${isSticky ? ' sticky' : ''}`}
      aria-label="Notices about Tocsin"
    >
      {sorted.map((line) => {
        const { details, isAnnounced, key, text, tone } = line;
        if (line === hidden[0])
          return (
            <button key="more" type="button" class="disclose" onClick={() => setShowsAll(true)}>
              Show {counted(hidden.length, 'more trouble')}
            </button>
          );
        if (hidden.includes(line)) return null;
        return (
          <div key={key} class={tone} role={isAnnounced ? 'alert' : undefined}>
            <Icon name={tone === 'info' ? 'info' : 'warning'} />
            <div>
              {text}
              {details && line === worst && <div class="disclosed">{details}</div>}
              {details && line !== worst && <Details>{details}</Details>}
            </div>
          </div>
        );
      })}
    </section>
  );
}

/** The banner of a page whose data may be outdated. It has no other line, because the other troubles are outdated too. */
export function StaleBanner({ children }: { readonly children: ComponentChildren }) {
  return (
    <BannerLines
      isSticky
      lines={[{ key: 'stale', tone: 'bad', text: children, isAnnounced: true }]}
    />
  );
}
