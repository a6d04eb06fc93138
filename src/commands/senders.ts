/** Senders: the clusters that forward alerts to this one. Each of their alerts names its sender in the generator URL. */

const MARK = '#tocsin-sender=';

/** The URL with the sender as its fragment, which browsers do not send and Alertmanager keeps. */
export function withSender(url: string, name: string): string {
  const fragmentAt = url.indexOf('#');
  const base = fragmentAt === -1 ? url : url.slice(0, fragmentAt);
  return `${base}${MARK}${encodeURIComponent(name.toWellFormed())}`;
}

/** The sender that a generator URL names, or null. */
export function senderOf(url: string): string | null {
  const at = url.lastIndexOf(MARK);
  if (at === -1) return null;
  try {
    return decodeURIComponent(url.slice(at + MARK.length));
  } catch {
    return null;
  }
}
