/** Draws a QR code in the browser, so that its secret content goes to no other service. */

import { encode } from 'uqr';

/** Scanners need this many empty modules around a code. */
const BORDER = 4;

export function QrCode({ label, text }: { readonly text: string; readonly label: string }) {
  const { data, size } = encode(text, { border: BORDER, ecc: 'M' });
  const modules = data.flatMap((row, y) =>
    row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : '')),
  );
  return (
    // The code is black on white in the dark theme too, because some scanners cannot read an inverted code.
    <svg class="qr" viewBox={`0 0 ${size} ${size}`} role="img" aria-label={label}>
      <rect width={size} height={size} fill="#fff" />
      <path d={modules.join('')} fill="#000" shape-rendering="crispEdges" />
    </svg>
  );
}
