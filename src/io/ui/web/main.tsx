/** Starts the application in the page. */

import { render } from 'preact';
import { App } from './app.tsx';
import { learnAccess } from './core/access.ts';
import { follow } from './core/live.ts';
import { asked } from './core/past.ts';

const root = document.getElementById('app');
if (root !== null) {
  // The past does not change, so a page that shows it opens no event stream.
  if (asked === null) follow();
  else void learnAccess();
  render(<App />, root);
}
