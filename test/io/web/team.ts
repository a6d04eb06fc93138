/** What the tests of the forms share: a mock channel with a ledger, and ways to find the controls of a page. */

import { createServer } from 'node:http';
import type { Locator, Page } from 'playwright-core';
import { listenOnNewPort } from '../../support/listen.ts';

/** The configuration of an empty node. Its only receiver has no channel. */
export const EMPTY_NODE = 'route: {receiver: team, group_wait: 0s}\nreceivers: [{name: team}]\n';

export interface Channel {
  readonly url: string;
  /** One line for each request so far, such as `/ana firing HighLoad`. */
  readonly ledger: readonly string[];
  /** The path of the acknowledgement link in each request that has one. */
  readonly links: readonly string[];
  readonly close: () => void;
}

/** Starts a webhook that accepts every request, except at the path `/broken`. */
export async function startChannel(): Promise<Channel> {
  const ledger: string[] = [];
  const links: string[] = [];
  const server = createServer((request, response) => {
    let text = '';
    request.on('data', (part) => (text += part));
    request.on('end', () => {
      const { commonLabels, status } = JSON.parse(text) as {
        readonly status: string;
        readonly commonLabels: { readonly alertname: string };
      };
      ledger.push(`${request.url} ${status} ${commonLabels.alertname}`);
      links.push(...(/\/ack\/\w+/.exec(text) ?? []));
      response.writeHead(request.url === '/broken' ? 503 : 200).end();
    });
  });
  // A request that crosses the end of an idle connection would have an unknown outcome.
  server.keepAliveTimeout = 0;
  const url = `http://127.0.0.1:${await listenOnNewPort(server)}`;
  const close = (): void => {
    server.closeAllConnections();
    server.close();
  };
  return { url, ledger, links, close };
}

/** Returns functions that find the controls of `page` by their accessible names. */
export function controlsOf(page: Page) {
  return {
    button: (name: string): Locator => page.getByRole('button', { name, exact: true }),
    link: (name: string): Locator => page.getByRole('link', { name, exact: true }),
    field: (name: string): Locator => page.getByLabel(name, { exact: true }),
  };
}

/** Chooses an action from the menu of a row, of the selection or of the open alert. */
export async function chooseAction(part: Locator, name: string | RegExp): Promise<void> {
  await part.getByRole('button', { name: 'More actions' }).click();
  await part.page().locator('.menu > div').getByRole('button', { name, exact: true }).click();
}
