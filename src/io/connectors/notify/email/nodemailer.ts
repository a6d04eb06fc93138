/** Loads nodemailer on first use, so that a node that sends no mail does not keep it in memory. */

export type Nodemailer = Awaited<ReturnType<typeof importParts>>;

let loading: Promise<Nodemailer> | undefined;

/** Resolves to the parts of nodemailer that Tocsin uses. A failed load is tried again at the next call. */
export function loadNodemailer(): Promise<Nodemailer> {
  return (loading ??= importParts().catch((error: unknown) => {
    loading = undefined;
    throw error;
  }));
}

/** Imports one part after the other, so that the event loop runs between them. */
async function importParts() {
  const { default: addressparser } = await import('nodemailer/lib/addressparser');
  const { encodeWords, foldLines } = await import('nodemailer/lib/mime-funcs');
  const { default: MailComposer } = await import('nodemailer/lib/mail-composer');
  const { default: SMTPConnection } = await import('nodemailer/lib/smtp-connection');
  return { addressparser, encodeWords, foldLines, MailComposer, SMTPConnection };
}
