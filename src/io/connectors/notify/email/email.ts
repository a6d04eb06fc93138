/**
 * Sends notifications by email.
 *
 * Every attempt of a notification sends the same mail with the same Message-ID, which many mail servers deliver only
 * once. As in Alertmanager, a rejected mail is retried, because the cause is usually a setting of the server.
 */

import { readTls } from '#base/http-client/settings.ts';
import { TemplateError } from '#base/template/errors.ts';
import { readSecret, UnsendableText, UnusableSetting } from '../http-settings.ts';
import type { Integration } from '../integration.ts';
import { composeMail, readableMail, type EmailSettings } from './mail.ts';
import { loadNodemailer } from './nodemailer.ts';
import { sendToRest } from './recipients.ts';
import { emailSchema } from './schema.ts';
import { openSession, sendMail, type SmtpServer } from './smtp.ts';

/** The port on which TLS is used from the first byte, without STARTTLS, unless `force_implicit_tls` says otherwise. */
const SMTPS_PORT = 465;

export const email: Integration<EmailSettings> = {
  schema: emailSchema,
  repeatability: 'same-id',
  preload: loadNodemailer,
  send: async (delivery, settings, { clock, texts }, signal) => {
    try {
      const mail = await composeMail(delivery, settings, texts);
      const server = await serverOf(settings);
      const { idempotencyKey, notification, confirm } = delivery;
      const addressed = { idempotencyKey, integration: notification.integration, to: mail.to };
      return await sendToRest(addressed, clock, (to) =>
        sendMail({ ...mail, to }, server, confirm, clock, signal),
      );
    } catch (error) {
      if (error instanceof TemplateError) throw error;
      if (error instanceof UnsendableText) {
        return { result: 'rejected', status: 0, detail: `cannot be sent: ${error.message}` };
      }
      const why = error instanceof UnusableSetting ? error.message : String(error);
      return { result: 'retry', status: 0, detail: `cannot be sent: ${why}`, connected: false };
    }
  },
  render: (_, settings, { texts }) => Promise.resolve([readableMail(settings, texts)]),
  probe: async (settings, { clock }, signal) => {
    try {
      const connection = await openSession(await serverOf(settings), clock, signal);
      connection.close();
      return true;
    } catch {
      return false;
    }
  },
};

async function serverOf(settings: EmailSettings): Promise<SmtpServer> {
  const [, host = '', port = ''] = /^(.*):([^:]*)$/.exec(settings.smarthost ?? '') ?? [];
  const number = portNumber(port);
  const user = settings.auth_username ?? '';
  const { auth_password: password, auth_secret: secret } = settings;
  return {
    host: host.replace(/^\[(.*)\]$/, '$1') || 'localhost',
    port: number,
    isImplicitTls: settings.force_implicit_tls ?? number === SMTPS_PORT,
    requireTls: settings.require_tls ?? true,
    tls: await readTls(settings.tls_config),
    hello: settings.hello ?? 'localhost',
    login:
      user === ''
        ? null
        : {
            user,
            password: await readSecret('auth_password', password, settings.auth_password_file),
            secret: await readSecret('auth_secret', secret, settings.auth_secret_file),
            identity: settings.auth_identity ?? '',
          },
  };
}

/** The port numbers of the service names in `/etc/services` that a `smarthost` may use. */
const SERVICES: Readonly<Record<string, number>> = {
  smtp: 25,
  smtps: SMTPS_PORT,
  submissions: SMTPS_PORT,
  submission: 587,
};

function portNumber(port: string): number {
  const number = SERVICES[port] ?? Number(port);
  if (Number.isInteger(number) && number > 0 && number < 65_536) return number;
  throw new UnusableSetting(`smarthost: "${port}" is not a port`);
}
