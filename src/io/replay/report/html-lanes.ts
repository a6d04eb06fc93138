/**
 * Draws the lanes of a report as inline SVG, one image for each lane. Positions are percentages of the column's width,
 * so that the same file fits a phone and a sheet of paper.
 */

import { html as markup, type Markup } from '#base/template/markup.ts';
import type { Bar, Lane, LaneGroup, Mark, MarkTone } from './lanes.ts';
import { percent } from './percent.ts';
import type { Tick } from './times.ts';

/** The height of a lane, in pixels. */
const HEIGHT = 26;
const PADDING = 4;

export function lanesMarkup(groups: readonly LaneGroup[], ticks: readonly Tick[]): Markup {
  const grid = ticks.map(
    ({ at }) =>
      markup`<line class="tick" x1="${percent(at)}" x2="${percent(at)}" y2="${HEIGHT}" />`,
  );
  return markup`<section id="timeline"><h2>What happened</h2><div class="lanes">${axisMarkup(ticks)}${groups.map(
    ({ lanes, more, title }) => [
      markup`<h3>${title}</h3>`,
      lanes.map((lane) => laneMarkup(lane, grid)),
      more === 0 ? '' : markup`<p class="soft more">and ${more} more</p>`,
    ],
  )}</div>${legendMarkup()}</section>`;
}

function axisMarkup(ticks: readonly Tick[]): Markup {
  const texts = ticks.map(({ at, text }, i) => {
    const anchor = at < 0.04 ? 'start' : at > 0.96 ? 'end' : 'middle';
    return markup`<text class="${i % 2 === 0 ? 'even' : 'odd'}" x="${percent(at)}" y="14" text-anchor="${anchor}">${text}</text>`;
  });
  return markup`<div class="lane axis"><div class="name"></div><svg height="20" aria-hidden="true">${texts}</svg></div>`;
}

function laneMarkup({ bars, marks, name, note }: Lane, grid: readonly Markup[]): Markup {
  return markup`<div class="lane"><div class="name" title="${note}"><bdi>${name}</bdi></div><svg height="${HEIGHT}" role="img" aria-label="${name}: ${note}">${grid}${bars.map(barMarkup)}${marks.map(markMarkup)}</svg></div>`;
}

function barMarkup({ from, height, label, title, to, tone }: Bar): Markup {
  const full = HEIGHT - 2 * PADDING;
  const own = Math.round(full * height);
  // Give even a very short bar a visible width.
  const width = percent(Math.max(to - from, 0.0015));
  const rect = markup`<rect class="${tone}" x="${percent(from)}" y="${HEIGHT - PADDING - own}" width="${width}" height="${own}"><title>${title}</title></rect>`;
  if (label === '') return rect;
  return markup`${rect}<text class="label" x="${percent(from)}" dx="6" y="17">${label}</text>`;
}

/** Draws a mark. Each kind has its own shape, so that it can be told apart without colour. */
function markMarkup({ at, title, tone }: Mark): Markup {
  const x = percent(at);
  const y = HEIGHT / 2;
  const tooltip = markup`<title>${title}</title>`;
  switch (tone) {
    case 'delivered':
      return markup`<circle class="delivered" cx="${x}" cy="${y}" r="5">${tooltip}</circle>`;
    case 'uncertain':
      return markup`<circle class="uncertain" cx="${x}" cy="${y}" r="4">${tooltip}</circle>`;
    case 'failed':
      return markup`<svg class="mark" x="${x}" y="${y}"><path class="failed" d="M-3.5-3.5 3.5 3.5M3.5-3.5-3.5 3.5">${tooltip}</path></svg>`;
    case 'config':
      return markup`<svg class="mark" x="${x}" y="${y}"><path class="config" d="M0-7 7 0 0 7-7 0Z">${tooltip}</path></svg>`;
  }
}

const LEGEND: readonly (readonly [MarkTone, string])[] = [
  ['delivered', 'delivered'],
  ['failed', 'failed attempt'],
  ['uncertain', 'no answer, perhaps received'],
  ['config', 'configuration applied'],
];

function legendMarkup(): Markup {
  const items = LEGEND.map(([tone, text]) => {
    const mark = markMarkup({ at: 0.5, title: text, tone });
    return markup`<li><svg width="18" height="${HEIGHT}" aria-hidden="true">${mark}</svg>${text}</li>`;
  });
  return markup`<ul class="legend">${items}<li><i class="held"></i>held back</li><li><i class="pending"></i>pending</li><li><i class="firing"></i>firing: the higher, the more alerts</li></ul>`;
}
