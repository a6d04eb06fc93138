/**
 * A minimal web page that is the baseline for the web interface. It fetches the same alerts from the same server, and
 * shows each as an unstyled row of three cells. Typing hides the rows that do not contain the typed text.
 */

import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import type { ReadableStream } from 'node:stream/web';

const PAGE = `<!doctype html><title>bare table</title><input><h1></h1><table><tbody></tbody></table>
<script>
const [body, heading] = [document.querySelector('tbody'), document.querySelector('h1')];
const escaped = (text) => text.replace(/[&<]/g, (each) => '&#' + each.charCodeAt(0) + ';');
fetch('alerts').then((answer) => answer.json()).then((alerts) => {
  body.innerHTML = alerts.map(({ annotations, labels, startsAt }) => '<tr><td>' +
    [Object.values(labels).join(' '), annotations.summary, startsAt].map(escaped).join('<td>')).join('');
  heading.textContent = alerts.length;
});
document.querySelector('input').addEventListener('input', ({ target }) => {
  let shown = 0;
  for (const row of body.rows) {
    row.hidden = !row.textContent.includes(target.value);
    if (!row.hidden) shown += 1;
  }
  heading.textContent = shown;
});
</script>`;

/** Serves it in front of the node at `url`. */
export async function serveBareTable(url: string): Promise<{ url: string; close: () => void }> {
  const server: Server = createServer((request, response) => {
    if (request.url !== '/alerts') {
      response.setHeader('Content-Type', 'text/html');
      response.end(PAGE);
      return;
    }
    void fetch(`${url}/api/v2/alerts`).then(({ body }) => {
      Readable.fromWeb(body as ReadableStream).pipe(response);
    });
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  const close = (): void => {
    server.closeAllConnections();
    server.close();
  };
  return { url: `http://127.0.0.1:${port}/`, close };
}
