/**
 * Lists the integration types of this build. The configuration reader takes their schemas from here, and `notifiers.ts`
 * sends with them.
 */

import { discord } from './discord/discord.ts';
import { email } from './email/email.ts';
import { forward } from './forward/forward.ts';
import { incidentio } from './incidentio/incidentio.ts';
import type { Integration } from './integration.ts';
import { jira } from './jira/jira.ts';
import { mattermost } from './mattermost/mattermost.ts';
import { msteams } from './msteams/msteams.ts';
import { msteamsv2 } from './msteamsv2/msteamsv2.ts';
import { ntfy } from './ntfy/ntfy.ts';
import { opsgenie } from './opsgenie/opsgenie.ts';
import { pagerduty } from './pagerduty/pagerduty.ts';
import { pushover } from './pushover/pushover.ts';
import { rocketchat } from './rocketchat/rocketchat.ts';
import { slack } from './slack/slack.ts';
import { sns } from './sns/sns.ts';
import { telegram } from './telegram/telegram.ts';
import { twilio } from './twilio/twilio.ts';
import { victorops } from './victorops/victorops.ts';
import { webex } from './webex/webex.ts';
import { webhook } from './webhook/webhook.ts';
import { wechat } from './wechat/wechat.ts';

export const INTEGRATIONS: readonly Integration<unknown>[] = [
  discord,
  email,
  forward,
  incidentio,
  jira,
  mattermost,
  msteams,
  msteamsv2,
  ntfy,
  opsgenie,
  pagerduty,
  pushover,
  rocketchat,
  slack,
  sns,
  telegram,
  twilio,
  victorops,
  webex,
  webhook,
  wechat,
];
