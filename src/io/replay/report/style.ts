/**
 * The CSS of a report. It uses system fonts, has a light and a dark theme, and fits anything from 320 pixels to a sheet
 * of paper.
 */

export const STYLE = `
:root {
  color-scheme: light dark;
  --paper: #f7f6f3; --card: #fff; --ink: #1c1b19; --soft: #6a665f; --line: #e4e0d8; --faint: #f0ede7;
  --bad: #b3261e; --warn: #8a5a00; --good: #1f7a43; --firing: #d9534a; --pending: #f0b857;
  --even: #cfdcec; --odd: #b9cbe2; --silence: #cbbfe8; --interval: #d6d3cc; --down: #f6d5d1; --config: #6b4fbb;
  --s1: #f0b857; --s2: #8fb3dd; --s3: #cbbfe8; --s4: #c98fb8; --s5: #9ad0b3; --s6: #d9534a; --s7: #7b7770;
}
@media screen and (prefers-color-scheme: dark) {
  :root {
    --paper: #141414; --card: #1d1d1e; --ink: #ecebe7; --soft: #a5a199; --line: #343331; --faint: #262626;
    --bad: #ff9d92; --warn: #f0c468; --good: #7fd6a0; --firing: #e0675e; --pending: #b9862c;
    --even: #31445c; --odd: #3d5573; --silence: #4d4177; --interval: #3d3b38; --down: #4c2320; --config: #b7a2f2;
    --s1: #b9862c; --s2: #4f7fb5; --s3: #6f5fa8; --s4: #a2618f; --s5: #3f8f66; --s6: #e0675e; --s7: #8d8981;
  }
}
* { box-sizing: border-box; }
body {
  margin: 0; background: var(--paper); color: var(--ink);
  font: 15px/1.5 system-ui, -apple-system, "Segoe UI", "DejaVu Sans", sans-serif;
}
header, main, footer { max-width: 1160px; margin: 0 auto; padding: 0 24px; }
header { padding-top: 36px; }
h1 { font-size: 30px; line-height: 1.2; letter-spacing: -0.02em; margin: 0 0 4px; overflow-wrap: anywhere; }
header p, footer, p.soft, td.soft, span.soft, .note { color: var(--soft); }
h2 { font-size: 18px; letter-spacing: -0.01em; margin: 0 0 10px; }
p { margin: 0 0 8px; }
p.notes { white-space: pre-wrap; }
section {
  background: var(--card); border: 1px solid var(--line); border-radius: 12px;
  margin: 18px 0; padding: 18px 22px; overflow-wrap: anywhere;
}
.figures { display: grid; grid-template-columns: repeat(6, 1fr); gap: 10px 26px; margin: 24px 0 26px; }
.figures > div { display: flex; flex-direction: column; border-top: 2px solid var(--line); padding-top: 8px; }
.figures > .good { border-color: var(--good); }
.figures > .bad { border-color: var(--bad); }
.figures > .warn { border-color: var(--warn); }
dt { font-size: 13px; color: var(--soft); }
dd { margin: 0; font-size: 30px; font-weight: 640; line-height: 1.2; letter-spacing: -0.02em; font-variant-numeric: tabular-nums; }
dd.note { font-size: 12px; font-weight: 400; letter-spacing: 0; }
.bad dd:not(.note), td.bad { color: var(--bad); }
td.warn, p.warn, .warn dd:not(.note) { color: var(--warn); }
.lane { display: grid; grid-template-columns: 190px 1fr; align-items: center; }
.lane + .lane { border-top: 1px solid var(--faint); }
.lane svg { width: 100%; display: block; overflow: visible; }
.lane .name { font-size: 13px; padding-right: 14px; white-space: nowrap; overflow: hidden; text-overflow: ellipsis; }
.lanes h3 { font-size: 11px; font-weight: 600; text-transform: uppercase; letter-spacing: 0.07em; color: var(--soft); margin: 14px 0 3px; }
.lanes .axis + h3 { margin-top: 0; }
.lanes .more { font-size: 12px; margin: 0; }
svg text { font-size: 11px; fill: var(--soft); font-variant-numeric: tabular-nums; }
svg .label { fill: var(--ink); pointer-events: none; }
.tick { stroke: var(--line); }
svg.mark { overflow: visible; }
rect.even { fill: var(--even); } rect.odd { fill: var(--odd); } rect.none { fill: var(--bad); }
rect.silence { fill: var(--silence); } rect.interval { fill: var(--interval); } rect.down { fill: var(--down); }
rect.pending, i.pending { fill: var(--pending); background: var(--pending); }
rect.firing, i.firing { fill: var(--firing); background: var(--firing); }
.delivered { fill: var(--good); stroke: var(--card); }
.uncertain { fill: var(--card); stroke: var(--warn); stroke-width: 2.5; }
.failed { stroke: var(--bad); stroke-width: 2; fill: none; }
rect.held, i.held { fill: var(--soft); background: var(--soft); }
.legend i.held { height: 4px; }
.config { fill: var(--config); }
.legend { display: flex; flex-wrap: wrap; gap: 0 18px; list-style: none; margin: 12px 0 0; padding: 8px 0 0; border-top: 1px solid var(--line); font-size: 12px; color: var(--soft); }
.legend li { display: flex; align-items: center; gap: 5px; }
.legend i { width: 14px; height: 10px; }
table { width: 100%; border-collapse: collapse; font-size: 14px; }
th { white-space: nowrap; text-align: left; font-size: 12px; font-weight: 600; color: var(--soft); }
th, td { padding: 6px 18px 6px 0; vertical-align: top; }
tbody tr { border-top: 1px solid var(--faint); }
thead + tbody tr:first-child { border-top-color: var(--line); }
td { font-variant-numeric: tabular-nums; }
td[data-name="Time"], td[data-name="When"], td[data-name="Notified"], td[data-name="After"], td[data-name="Receiver"], td[data-name="Because"], td[data-name="Times"] { white-space: nowrap; }
td[data-name=""]:first-child { color: var(--soft); width: 190px; }
td[data-name="Where the time went"] { width: 42%; }
td .soft { font-size: 12px; }
.shares { width: 100%; display: block; margin: 6px 0 2px; }
.stage-for { fill: var(--s1); } .stage-group-wait { fill: var(--s2); } .stage-muted { fill: var(--s3); } .stage-routing { fill: var(--s4); }
.stage-queue { fill: var(--s5); } .stage-receiver { fill: var(--s6); } .stage-no-leader { fill: var(--s7); }
.stage-deferred { fill: var(--s1); opacity: .5; } .stage-group-interval { fill: var(--s2); opacity: .5; }
details { border-top: 1px solid var(--faint); padding: 6px 0; }
summary { cursor: pointer; }
summary:focus-visible { outline: 2px solid var(--config); outline-offset: 2px; }
details table { margin: 6px 0; }
pre { font: 12.5px/1.5 ui-monospace, "SF Mono", "DejaVu Sans Mono", monospace; background: var(--faint); border-radius: 8px; padding: 10px 14px; margin: 8px 0; white-space: pre-wrap; }
.diff span { display: block; min-height: 1.5em; }
.added { color: var(--good); } .removed { color: var(--bad); }
footer { font-size: 13px; padding-bottom: 32px; }
@media (max-width: 900px) { .figures { grid-template-columns: repeat(3, 1fr); } }
@media (max-width: 640px) {
  header, main, footer { padding: 0 14px; }
  header { padding-top: 20px; }
  h1 { font-size: 24px; }
  section { padding: 14px; border-radius: 10px; }
  .figures { grid-template-columns: repeat(2, 1fr); gap: 14px 18px; }
  .lane { grid-template-columns: 1fr; }
  .lane .name { padding-top: 4px; }
  .lane + .lane { border-top: 0; }
  .axis .odd { display: none; }
  thead { display: none; }
  tr { display: block; padding: 8px 0; }
  td, td[data-name=""]:first-child, td[data-name="Where the time went"] { display: grid; grid-template-columns: 84px 1fr; width: auto; padding: 1px 0; white-space: normal; }
  td::before { content: attr(data-name); color: var(--soft); font-size: 12px; padding-top: 2px; }
  td[data-name=""] { display: block; }
  td > * { grid-column: 2; }
}
@media print {
  :root { --paper: #fff; --card: #fff; }
  body { font-size: 11px; }
  header, main, footer { max-width: none; padding: 0; }
  section { border: 0; padding: 0; margin: 14px 0; }
  h2 { break-after: avoid; }
  tr, .lane, .figures > div { break-inside: avoid; }
  * { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
}
`;
