/**
 * The icons, as inline SVG paths, so that they need no font and no request. An icon always accompanies a word, or
 * belongs to a button that has a name.
 */

const PATHS = {
  alerts:
    'M8 2.2a4 4 0 0 1 4 4c0 3 1.3 4.3 1.3 4.3H2.7S4 9.2 4 6.2a4 4 0 0 1 4-4zM6.6 13.2a1.6 1.6 0 0 0 2.8 0',
  checks: 'M1.5 8.5h2.8L6.3 3l3.4 10 2-4.5h2.8',
  silences:
    'M5 3.3A4 4 0 0 1 12 6.2c0 1.3.3 2.3.6 3M4 5.5C4 9.5 2.7 10.5 2.7 10.5h7.6M6.6 13.2a1.6 1.6 0 0 0 2.8 0M2 2l12 12',
  notifications: 'M14 2 7.3 8.7M14 2 9.7 14l-2.4-5.3L2 6.3 14 2z',
  cluster:
    'M8 2.5v4M8 6.5l-4.5 4M8 6.5l4.5 4M8 4a1.5 1.5 0 1 0 0-3 1.5 1.5 0 0 0 0 3zM3.5 13.5a1.5 1.5 0 1 0 0-3 1.5 1.5 0 0 0 0 3zM12.5 13.5a1.5 1.5 0 1 0 0-3 1.5 1.5 0 0 0 0 3z',
  'on-call': 'M2.5 3.5h11v10h-11zM2.5 6.5h11M5.5 2v3M10.5 2v3M6 10l1.5 1.5L10 8.7',
  routing: 'M3.5 2v10.5h10M3.5 6h10M11.5 4l2 2-2 2M11.5 10.5l2 2-2 2',
  setup: 'M3.5 14V2.5M3.5 3h9l-2 3 2 3h-9',
  person: 'M8 7.5a2.7 2.7 0 1 0 0-5.4 2.7 2.7 0 0 0 0 5.4zM2.8 14a5.2 4.5 0 0 1 10.4 0',
  check: 'M3 8.5 6.5 12 13 4.5',
  cross: 'M4 4l8 8M12 4l-8 8',
  firing:
    'M8 1.8c.5 2.7 4 3.8 4 7.5a4 4 0 0 1-8 0c0-1.7.9-2.6 1.5-3.5.5 1 1 1.3 1.5 1.5C7 5.5 7 3.5 8 1.8z',
  pending: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 5v3l2 1.5',
  pause: 'M5.5 3.5v9M10.5 3.5v9',
  critical: 'M5.3 1.8h5.4l3.5 3.5v5.4l-3.5 3.5H5.3l-3.5-3.5V5.3zM8 4.8v4M8 11v.2',
  dot: 'M8 10.5a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5z',
  dots: 'M2.6 7.6h.8v.8h-.8zM7.6 7.6h.8v.8h-.8zM12.6 7.6h.8v.8h-.8z',
  warning: 'M8 2.5 14.2 13H1.8L8 2.5zM8 6.5v3M8 11.3v.2',
  info: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 7.5V11M8 5v.2',
  question: 'M5.7 5.8a2.3 2.3 0 1 1 3.5 2C8.4 8.3 8 8.8 8 9.7M8 12.3v.2',
  sun: 'M8 11a3 3 0 1 0 0-6 3 3 0 0 0 0 6zM8 1v1.5M8 13.5V15M1 8h1.5M13.5 8H15M3 3l1.1 1.1M11.9 11.9 13 13M3 13l1.1-1.1M11.9 4.1 13 3',
  moon: 'M13 9.5A5.7 5.7 0 0 1 6.5 3a5.5 5.5 0 1 0 6.5 6.5z',
  auto: 'M8 14A6 6 0 1 0 8 2a6 6 0 0 0 0 12zM8 2v12M8 5h4.5M8 8h6M8 11h4.5',
  search: 'M7 12A5 5 0 1 0 7 2a5 5 0 0 0 0 10zM10.7 10.7 14 14',
  right: 'M6 3.5 10.5 8 6 12.5',
  down: 'M3.5 6 8 10.5 12.5 6',
  up: 'M3.5 10 8 5.5 12.5 10',
  list: 'M2.5 4h11M2.5 8h11M2.5 12h11',
  groups: 'M2.5 2.5h11v4h-11zM2.5 9.5h11v4h-11z',
  columns: 'M2.5 2.5h11v11h-11zM6.2 2.5v11M9.8 2.5v11',
  link: 'M6.5 3.5h-3v9h9v-3M9 2.5h4.5V7M13.5 2.5 7.5 8.5',
  plus: 'M8 3v10M3 8h10',
  refresh: 'M13 5.5A5.5 5.5 0 1 0 13.5 9M13.5 2.5v3h-3',
  edit: 'M3 13l.6-2.8L11 2.8 13.2 5 5.8 12.4 3 13z',
  history: 'M2.5 5.5A6 6 0 1 1 2 8.5M2.5 2.5v3h3M8 5v3l2.2 1.3',
  incidents: 'M9 1.5 3 9h4.5L7 14.5 13 7H8.5L9 1.5z',
  manual:
    'M8 4.2C6.5 3 4.3 2.7 1.8 3v9.5c2.5-.3 4.7 0 6.2 1.2 1.5-1.2 3.7-1.5 6.2-1.2V3C11.7 2.7 9.5 3 8 4.2zM8 4.2v9.5',
  keyboard: 'M1.5 4h13v8h-13zM4.2 6.7h.1M6.7 6.7h.1M9.2 6.7h.1M11.7 6.7h.1M5 9.5h6',
  copy: 'M5.5 5.5h8v8h-8zM3.5 10.5h-1v-8h8v1',
} as const;

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
