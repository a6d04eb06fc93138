/** Starts the application in the page. */

import { render } from 'preact';
import { App } from './app.tsx';
import { loadAccess } from './core/access.ts';
import { followChanges } from './core/live.ts';
import { pastPoint } from './core/past.ts';

const root = document.getElementById('app');
if (root !== null) {
  // The past does not change, so a page that shows it opens no event stream.
  if (pastPoint === null) followChanges();
  else void loadAccess();
  render(<App />, root);
}
