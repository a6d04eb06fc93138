/** Makes topics of ntfy, and the links with which a phone subscribes to them. */

export const PUBLIC_SERVER = 'https://ntfy.sh';

export interface Topic {
  /** The origin of the server, such as `https://ntfy.sh`. */
  readonly server: string;
  readonly name: string;
}

/** 32 characters. The look-alikes l, 1, o and 0 are left out, because an iPhone user may have to type the topic. */
const ALPHABET = 'abcdefghijkmnpqrstuvwxyz23456789';

/** Returns a name with 100 random bits. On a public server, only the name keeps strangers from reading the pages. */
export function randomTopic(): string {
  const group = (): string =>
    Array.from(crypto.getRandomValues(new Uint8Array(5)), (byte) => ALPHABET[byte % 32]).join('');
  return ['tocsin', group(), group(), group(), group()].join('-');
}

/** Returns the origin of a server as the user typed it, or null if the text is more or less than a server. */
export function serverOf(typed: string): string | null {
  const text = typed.includes('://') ? typed.trim() : `https://${typed.trim()}`;
  if (!/^https?:/i.test(text) || !URL.canParse(text)) return null;
  const { href, origin } = new URL(text);
  return href === `${origin}/` ? origin : null;
}

/** Returns the link that makes the Android app subscribe. The iPhone app opens no such link. */
export function androidLink({ name, server }: Topic): string {
  const { host, protocol } = new URL(server);
  return `ntfy://${host}/${name}${protocol === 'http:' ? '?secure=false' : ''}`;
}

/** Returns the address of the topic in ntfy's web app. */
export function webLink({ name, server }: Topic): string {
  return `${server}/${name}`;
}
