/** Finds the settings of Alertmanager 0.33 to 0.35 that a build before reducer version 11 cannot read or apply. */

import type { Command } from '#commands/command.ts';
import type { ApplyConfig, Receiver } from '#commands/config/config.ts';
import { withChangedChecks } from './changed-models.ts';
import { settingsOf } from './settings.ts';

/** The key of each type of integration that an earlier build would silently ignore. */
const NEWER_KEYS = new Map([
  ['slack', 'post_updates_to_thread'],
  ['rocketchat', 'message_text'],
  ['incidentio', 'metadata'],
]);

export function hasNewerIntegrationKey({ config }: ApplyConfig): boolean {
  return config.receivers.some(({ integrations }) =>
    integrations.some((each) => {
      const key = NEWER_KEYS.get(each.type);
      return key !== undefined && Boolean(settingsOf(each)[key]);
    }),
  );
}

/** An earlier build cannot parse a template that calls `addDuration`, and skips the whole template file. */
export function callsAddDuration({
  config,
  routeLabels = [],
  templates = [],
}: ApplyConfig): boolean {
  const texts = [
    ...templates.map(({ text }) => text),
    ...config.receivers.flatMap(({ integrations }) => integrations.map(({ settings }) => settings)),
    JSON.stringify([routeLabels, config.intakes, config.heartbeats]),
  ];
  // Most of these texts are JSON, in which a line break is a backslash and a letter.
  return texts.some((text) => /(?:[\s({|=]|\\[nrt])addDuration[\s\\]/.test(text));
}

export function hasLabels({ labels }: Receiver): boolean {
  return labels !== undefined;
}

export function withoutReceiverLabels(command: Command): Command {
  return withChangedChecks(command, 'receivers', hasLabels, ({ labels: _labels, ...rest }) => rest);
}
