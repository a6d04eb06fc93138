/** The settings of `email_configs`, as Alertmanager 0.34 has them. */

import { bad, good } from '#base/lib/parsed.ts';
import {
  fields,
  flag,
  hostPort,
  maybe,
  record,
  refuse,
  secret,
  templated,
} from '#base/schema/fields.ts';
import { tlsConfig } from '#base/schema/http-config.ts';
import { addKey, requireHereOrGlobal } from '#base/schema/missing-keys.ts';
import { integrationSchema, isGiven, plainText, template } from '../integration-schema.ts';

const threading = fields({ enabled: maybe(flag), thread_by_date: plainText });

const MICROSOFT_365 = /^smtp(?:-legacy)?\.office365\.com\.?:/i;

export const DEFAULT_HTML = '{{ template "email.default.html" . }}';

export const emailSchema = integrationSchema({
  type: 'email',
  sendResolved: false,
  isHttp: false,
  plainKeys: ['threading', 'tls_config'],
  keys: {
    to: template,
    from: template,
    hello: plainText,
    smarthost: maybe(hostPort),
    auth_username: plainText,
    auth_password: secret(plainText),
    auth_password_file: plainText,
    auth_secret: secret(plainText),
    auth_secret_file: plainText,
    auth_identity: plainText,
    headers: maybe(record(templated, '')),
    html: template,
    text: template,
    require_tls: maybe(flag),
    tls_config: maybe(tlsConfig),
    force_implicit_tls: maybe(flag),
    threading: maybe(threading),
  },
  defaults: { html: DEFAULT_HTML, text: '' },
  check: (given, context) => {
    if (!isGiven(given.to)) {
      refuse(context, [], 'missing to address', addKey('to', 'team@example.com'));
    }
    const names = new Set<string>();
    for (const name of Object.keys(given.headers ?? {})) {
      const canonical = name.toLowerCase();
      if (names.has(canonical)) {
        refuse(context, ['headers', name], 'this header is repeated', 'keep one of them');
      }
      names.add(canonical);
    }
    if (given.threading?.enabled !== true) return;
    if (!['none', 'daily'].includes(given.threading.thread_by_date ?? '')) {
      const message = 'threading.thread_by_date must be either none or daily';
      refuse(context, ['threading'], message, addKey('thread_by_date', 'daily'));
    }
    for (const name of ['references', 'in-reply-to']) {
      if (!names.has(name)) continue;
      const message = `threading.enabled sets the header ${name} itself`;
      refuse(context, ['headers'], message, 'remove the header, or threading');
    }
  },
  fromGlobal: (given, global) => {
    const smarthost = given.smarthost ?? global.smtp_smarthost ?? '';
    if (smarthost === '') {
      const hint = requireHereOrGlobal('smarthost', 'smtp_smarthost');
      return bad('no SMTP smarthost set', hint);
    }
    const from = given.from ?? global.smtp_from ?? '';
    if (from === '') {
      return bad('no SMTP from address set', requireHereOrGlobal('from', 'smtp_from'));
    }
    const hasPassword = isGiven(given.auth_password, given.auth_password_file);
    const hasSecret = isGiven(given.auth_secret, given.auth_secret_file);
    return good({
      smarthost,
      from,
      hello: global.smtp_hello,
      auth_username: global.smtp_auth_username,
      auth_identity: global.smtp_auth_identity,
      ...(hasPassword
        ? {}
        : {
            auth_password: global.smtp_auth_password,
            auth_password_file: global.smtp_auth_password_file,
          }),
      ...(hasSecret
        ? {}
        : {
            auth_secret: global.smtp_auth_secret,
            auth_secret_file: global.smtp_auth_secret_file,
          }),
      require_tls: global.smtp_require_tls,
      tls_config: global.smtp_tls_config,
      force_implicit_tls: global.smtp_force_implicit_tls,
    });
  },
  warning: ({ auth_password: password, auth_password_file: file, smarthost = '' }) =>
    MICROSOFT_365.test(smarthost) && isGiven(password, file)
      ? {
          message: 'Microsoft 365 refuses passwords for SMTP by default, so no e-mail may arrive',
          hint: 'ask an admin of Microsoft 365 to enable SMTP AUTH with a password, or send through a relay',
        }
      : null,
  hints: {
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
});
