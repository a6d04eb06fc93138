/** Says for each type of Opsgenie's integrations how its tool sends alerts, and how that tool can send to Tocsin. */

import type { Intake } from '../account.ts';

export interface Tool extends Pick<Intake, 'oldUrl' | 'path' | 'advice'> {
  /**
   * - `alert-api`: the tool sends the requests of Opsgenie's Alert API, which an intake accepts.
   * - `sns`: the tool sends messages of Amazon SNS, which have no priority and no tags.
   * - `private`: Opsgenie derives the priority and the tags from a format that an intake does not read.
   */
  readonly format: 'alert-api' | 'sns' | 'private';
}

/** Whether integrations of this type open no alerts, because they only tell a chat or another service of alerts. */
export function isOutgoing(type: string): boolean {
  return /^(slack|msteams|microsoftteams|hipchat|mattermost|flowdock|campfire|flock|ringcentralglip|googlechat|webhook$|oec$)|outgoing/i.test(
    type,
  );
}

export function toolOf(type: string, emailAddress: string): Tool {
  const word = type.toLowerCase().replace(/v\d$/, '');
  const oldUrl = `https://api.opsgenie.com/v1/json/${encodeURIComponent(word)}?apiKey=KEY`;
  const alertApi = {
    format: 'alert-api',
    oldUrl: 'https://api.opsgenie.com/v2/alerts',
    path: '/in/opsgenie/v2/alerts',
  } as const;
  const webhook = { format: 'private', oldUrl, path: '/in/webhook/KEY' } as const;
  const script = { ...webhook, path: '/in/pagerduty/v2/enqueue' };
  const recipe = (title: string): string => `See "${title}" in docs/guides/intake-recipes.md.`;
  if (word.includes('email'))
    return {
      ...webhook,
      oldUrl: emailAddress || 'an e-mail address at Opsgenie',
      advice:
        'Tocsin receives no e-mail. Let the tool or a mail service post JSON to the new URL, and give the intake a mapping.',
    };
  if (/^(nagios|icinga|op5)/.test(word))
    return {
      ...script,
      advice: "Replace Opsgenie's plugin with a script. See docs/guides/intake-scripts.md.",
    };
  switch (word) {
    case 'api':
    case 'heartbeat':
    case 'elastalert':
      return alertApi;
    case 'prometheus':
      return {
        ...alertApi,
        oldUrl: 'https://api.opsgenie.com/',
        path: '/in/opsgenie/',
        advice: "Set the new URL as api_url in Alertmanager's opsgenie_configs.",
      };
    case 'grafana':
      return {
        ...alertApi,
        advice: `Turn on "Auto close incidents" in the contact point. ${recipe('Grafana')}`,
      };
    case 'kapacitor':
      return { ...alertApi, advice: `Set recovery_action to "close". ${recipe('Kapacitor')}` };
    case 'zabbix':
      return {
        ...alertApi,
        advice: `Use Zabbix's own media type Opsgenie, because Opsgenie's plugin cannot send to Tocsin. ${recipe('Zabbix')}`,
      };
    case 'cloudwatch':
    case 'amazonsns':
      return {
        ...webhook,
        format: 'sns',
        advice: `Subscribe the new URL to the SNS topic, and confirm the subscription by hand. ${recipe('CloudWatch')}`,
      };
    case 'netdata':
      return {
        ...script,
        advice:
          "Replace Netdata's method for Opsgenie with a script. See docs/guides/intake-scripts.md.",
      };
    case 'sensu':
    case 'sensugo':
      return { ...script, advice: `Use Sensu's handler for PagerDuty. ${recipe('Sensu')}` };
    default:
      return {
        ...webhook,
        advice:
          'Tocsin does not read the format that this tool sends to Opsgenie. Let the tool post a JSON webhook to the new URL, and give the intake a mapping. See "Mapping" in docs/guides/intakes.md.',
      };
  }
}
