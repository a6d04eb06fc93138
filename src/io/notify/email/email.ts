/**
 * Sends notifications as mails.
 *
 * Every attempt of a notification is the same mail with the same Message-ID, which many mail servers deliver
 * once. A refused mail is tried again, as in Alertmanager, because the cause usually is a setting
 * of the server.
 */

import { Canceller } from '../../cancellation.ts';
import { HttpClientError } from '../../http-client/errors.ts';
import { TemplateError } from '../../template/errors.ts';
import { readTls } from '../../http-client/settings.ts';
import { readSecret, UnsendableText, UnusableSetting } from '../http-settings.ts';
import type { Integration, IntegrationContext } from '../integration.ts';
import { composeMail, readableMail, type EmailSettings } from './mail.ts';
import { emailSchema } from './schema.ts';
import { openSession, sendMail, type SmtpServer } from './smtp.ts';

/** Mail servers delay unknown senders on purpose, and scan a mail before they answer. */
const SEND_MS_MAX = 60_000;

/** The port at which TLS begins at once unless the settings say otherwise. */
const SMTPS_PORT = 465;

export const email: Integration<EmailSettings> = {
  schema: emailSchema,
  repeatability: 'same-id',
  send: async (delivery, settings, { clock, texts }, signal) => {
    const ends = new Canceller(signal);
    const cancel = clock.after(SEND_MS_MAX, () =>
      ends.abort(new HttpClientError(`no answer within ${SEND_MS_MAX} ms`)),
    );
    try {
      const mail = await composeMail(delivery, settings, texts);
      const server = await serverOf(settings);
      return await sendMail(mail, server, delivery.confirm, ends);
    } catch (error) {
      if (error instanceof TemplateError) throw error;
      if (error instanceof UnsendableText) {
        return { result: 'rejected', status: 0, detail: `cannot be sent: ${error.message}` };
      }
      const why = error instanceof UnusableSetting ? error.message : String(error);
      return { result: 'retry', status: 0, detail: `cannot be sent: ${why}`, connected: false };
    } finally {
      cancel();
      ends.release();
    }
  },
  render: (_, settings, { texts }) => Promise.resolve([readableMail(settings, texts)]),
  probe: async (settings, _: IntegrationContext, signal) => {
    try {
      const connection = await openSession(await serverOf(settings), null, signal);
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

/** Ports by the names that `/etc/services` gives them. */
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
