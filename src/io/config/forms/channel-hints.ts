/** The name of each integration in the forms, and the keys that a user must fill in. The most used come first. */

import type { Hint } from './hint.ts';

const webhookUrl = (help: string): Hint => ({ title: 'Webhook URL', help });

const BUTTONS: Hint = {
  title: 'Buttons',
  help: 'Adds Acknowledge, Escalate and Silence to each message. Anybody who sees the message can press them, unless Known people only is on.',
};

const KNOWN_PEOPLE_ONLY: Hint = {
  title: 'Known people only',
  help: 'The buttons work only for people whose ID in this chat service is in the configuration.',
  isFolded: true,
};

export const CHANNEL_HINTS: Readonly<Record<string, Hint>> = {
  email_configs: {
    title: 'E-mail',
    keys: {
      to: { title: 'To', placeholder: 'e.g. ana@example.com' },
      from: { title: 'From', placeholder: 'e.g. tocsin@example.com' },
      smarthost: {
        title: 'SMTP server',
        placeholder: 'e.g. smtp.example.com:587',
        help: 'If global in the configuration file has the SMTP settings, fill in only To.',
      },
      auth_username: { title: 'SMTP user' },
      auth_password: { title: 'SMTP password' },
      require_tls: { title: 'Require TLS', isFolded: true },
    },
  },
  slack_configs: {
    title: 'Slack',
    keys: {
      api_url: webhookUrl('The URL of an incoming webhook. For a bot token or buttons, see More.'),
      channel: { title: 'Slack channel', placeholder: 'e.g. #alerts' },
      app_token: {
        title: 'Bot token',
        help: 'In place of the webhook URL. It begins with xoxb-.',
        isFolded: true,
      },
      interactive: { ...BUTTONS, isFolded: true },
      known_people_only: KNOWN_PEOPLE_ONLY,
      socket_token: {
        title: 'App-level token',
        help: 'Buttons need this token, the bot token and the Slack channel. It begins with xapp-.',
        isFolded: true,
      },
    },
  },
  ntfy_configs: {
    title: 'ntfy',
    keys: {
      topic: {
        title: 'Topic',
        help: 'Subscribe to the same topic in the ntfy app. Anybody who knows the topic can read it.',
        canGenerate: true,
      },
      api_url: { title: 'Server' },
      token: { title: 'Access token', isFolded: true },
    },
  },
  telegram_configs: {
    title: 'Telegram',
    keys: {
      bot_token: { title: 'Bot token', help: 'BotFather gives it to you when you create a bot.' },
      chat_id: { title: 'Chat ID', help: 'A number. The ID of a group is negative.' },
      interactive: BUTTONS,
      known_people_only: KNOWN_PEOPLE_ONLY,
    },
  },
  twilio_configs: {
    title: 'SMS or call (Twilio)',
    keys: {
      to: { title: 'To', help: 'A phone number, with + and the country code.' },
      type: { title: 'SMS or call', options: ['sms', 'call'] },
      from: { title: 'From', help: 'Your Twilio number.' },
      account_sid: { title: 'Account SID', placeholder: 'AC…' },
      auth_token: { title: 'Auth token' },
      interactive: {
        title: 'Take answers',
        help: 'Lets the person acknowledge by replying to the SMS, or by pressing a key in the call.',
      },
    },
  },
  webhook_configs: {
    title: 'Webhook',
    keys: { url: { title: 'URL', help: "Gets a POST with Alertmanager's JSON." } },
  },
  pagerduty_configs: {
    title: 'PagerDuty',
    keys: {
      routing_key: { title: 'Integration key', help: 'From an integration of Events API v2.' },
    },
  },
  msteamsv2_configs: {
    title: 'Microsoft Teams',
    keys: { webhook_url: webhookUrl('The URL of a workflow that posts to a channel.') },
  },
  discord_configs: {
    title: 'Discord',
    keys: { webhook_url: webhookUrl('From the settings of the Discord channel.') },
  },
  mattermost_configs: {
    title: 'Mattermost',
    keys: { webhook_url: webhookUrl('The URL of an incoming webhook.') },
  },
  pushover_configs: {
    title: 'Pushover',
    keys: {
      user_key: { title: 'User key' },
      token: { title: 'Application token' },
      interactive: {
        title: 'Take answers',
        help: 'Acknowledge in the Pushover app then also acknowledges the alert.',
      },
    },
  },
  opsgenie_configs: { title: 'Opsgenie', keys: { api_key: { title: 'API key' } } },
  incidentio_configs: {
    title: 'incident.io',
    keys: {
      url: { title: 'URL of the alert source' },
      alert_source_token: { title: 'Token of the alert source' },
    },
  },
  jira_configs: {
    title: 'Jira',
    keys: {
      api_url: {
        title: 'URL of the API',
        placeholder: 'e.g. https://example.atlassian.net/rest/api/3/',
      },
      project: { title: 'Project key', placeholder: 'e.g. OPS' },
      issue_type: { title: 'Issue type', placeholder: 'e.g. Bug' },
      http_config: {
        title: 'Login',
        keys: {
          basic_auth: {
            title: 'Account',
            keys: { username: { title: 'User' }, password: { title: 'API token' } },
          },
        },
      },
    },
  },
  rocketchat_configs: {
    title: 'Rocket.Chat',
    keys: {
      api_url: { title: 'Server' },
      token_id: { title: 'User ID' },
      token: { title: 'Token' },
      channel: { title: 'Rocket.Chat channel', placeholder: 'e.g. #alerts' },
    },
  },
  webex_configs: {
    title: 'Webex',
    keys: {
      room_id: { title: 'Room ID' },
      http_config: {
        title: 'Login',
        keys: { authorization: { title: 'Bot', keys: { credentials: { title: 'Bot token' } } } },
      },
    },
  },
  victorops_configs: {
    title: 'VictorOps',
    keys: { api_key: { title: 'API key' }, routing_key: { title: 'Routing key' } },
  },
  sns_configs: {
    title: 'Amazon SNS',
    keys: {
      topic_arn: { title: 'Topic ARN', placeholder: 'arn:aws:sns:…' },
      sigv4: {
        title: 'AWS account',
        keys: {
          region: { title: 'Region', placeholder: 'e.g. eu-central-1' },
          access_key: { title: 'Access key' },
          secret_key: { title: 'Secret key' },
        },
      },
    },
  },
  wechat_configs: {
    title: 'WeChat',
    keys: {
      corp_id: { title: 'Corp ID' },
      api_secret: { title: 'API secret' },
      agent_id: { title: 'Agent ID' },
      to_user: { title: 'To user' },
    },
  },
  msteams_configs: {
    title: 'Microsoft Teams (connector)',
    keys: { webhook_url: webhookUrl('The URL of an Office 365 connector.') },
  },
  forward_configs: {
    title: 'Another Tocsin or Alertmanager',
    keys: {
      urls: {
        title: 'URLs',
        noun: 'URL',
        help: 'One URL for each member of that cluster.',
        placeholder: 'e.g. http://host:9093',
        proposal: [''],
      },
    },
  },
};
