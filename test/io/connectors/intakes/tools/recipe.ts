/** Starts a real node with the intake of one of the manual's recipes. Ana is on call, and has a webhook. */

import { writeFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { stringify } from 'yaml';
import type { IntakeStatus } from '../../../../../src/io/service/api/definitions.ts';
import { hasTool } from '../../../../support/tools.ts';
import {
  configFile,
  Receiver,
  scratch,
  start,
  until,
  type ReceivedNotification,
} from '../../../../system/blackbox/program.ts';
import { blocksOf, intakeOf, type PageName } from './manual-blocks.ts';
import { firingAlerts } from './team.ts';

export const SCRIPTS = 'guides/intake-scripts.md';
export const KEY = '0123456789abcdef0123456789abcdef';
const PLACEHOLDER = 'https://tocsin.example.com';
export const [SCRIPT = ''] = blocksOf(SCRIPTS, 'sh', 'A shell script');
export const hasShellTools = hasTool('curl') && hasTool('jq');

/** Starts a node with the intake of a recipe. */
export async function follow(heading: string, page?: PageName) {
  const folder = await scratch();
  const ana = await Receiver.listen();
  const steps = [{ notify: ['ana'], wait: '1h' }];
  const team = stringify({
    route: { receiver: 'team' },
    receivers: [{ name: 'team' }],
    people: [{ name: 'ana', webhook_configs: [{ url: ana.url }] }],
    escalations: [
      { name: 'urgent', steps },
      { name: 'can-wait', urgency: 'low', steps },
    ],
    intakes: [intakeOf(heading, KEY, page)],
  });
  const config = await configFile(folder, team);
  const node = await start({ config, dataDir: `${folder}/data` });
  await firingAlerts(node);
  return {
    folder,
    node,
    /** Returns a block of a recipe with the key, and with the node's URL or `url`. Fails if the block would reach another address. */
    aimed(code = '', url = node.url('')): string {
      const changed = code.replaceAll(PLACEHOLDER, url).replaceAll(/\bKEY\b/g, KEY);
      expect(new Set(changed.match(/https?:\/\/[^/"]*/g))).toEqual(new Set([url]));
      return changed;
    },
    async post(path: string, body: unknown): Promise<void> {
      const response = await fetch(node.url(path), {
        method: 'POST',
        headers: path.startsWith('/in/opsgenie/') ? { authorization: `GenieKey ${KEY}` } : {},
        body: typeof body === 'string' ? body : JSON.stringify(body),
      });
      if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
    },
    /** Expects that exactly one alert is open, and waits until Ana is notified: quietly for `info` and `warning`. */
    async expectPage(summary: unknown, severity = 'critical'): Promise<void> {
      expect(await firingAlerts(node)).toMatchObject([
        { annotations: { summary }, labels: { severity } },
      ]);
      await until(() => ana.notifications.length > 0);
      const escalation = ['info', 'warning'].includes(severity) ? 'can-wait' : 'urgent';
      expect(ana.notifications[0]).toMatchObject({ tocsin: { escalation } });
    },
    alerts: () => firingAlerts(node),
    /** Returns the summary of each open alert. */
    async summaries(): Promise<readonly string[]> {
      return (await firingAlerts(node)).map(({ annotations }) => annotations['summary'] ?? '');
    },
    /** Waits until Ana has been notified of a firing alert whose summary has this text. */
    pagedFor(text: string): Promise<void> {
      const isIt = ({ annotations, status }: ReceivedNotification['alerts'][number]): boolean =>
        status === 'firing' && annotations['summary']?.includes(text) === true;
      return until(() => ana.notifications.some(({ alerts }) => alerts.some(isIt)));
    },
    /** Returns the last refusal or warning of the intake. */
    async warning(): Promise<string | undefined> {
      const intake = await node.getWhenReady('/tocsin/v1/intakes/my-tool');
      return (intake as { readonly status: IntakeStatus }).status.lastRefusal?.reason;
    },
  };
}

export type Recipe = Awaited<ReturnType<typeof follow>>;

/** Starts a node for the manual's script `tocsin-event`. */
export function followScript(): Promise<Recipe> {
  return follow('A shell script', SCRIPTS);
}

/** Installs the script `tocsin-event` into the test's folder. It posts to the node, or else to `url`. */
export async function installScript(recipe: Recipe, url?: string): Promise<void> {
  await writeFile(`${recipe.folder}/tocsin-event`, recipe.aimed(SCRIPT, url), { mode: 0o755 });
}

/** Returns the settings that the manual gives a tool, with the path at which {@link installScript} has put the script. */
export function settingsOf({ folder }: Recipe, heading: string, language: string): string {
  return blocksOf(SCRIPTS, language, heading).join('\n').replaceAll('/usr/local/bin', folder);
}
