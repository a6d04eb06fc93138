/** Decides whether a URL may carry credentials. */

/** Whether nobody on the network can read a request to this URL: it uses HTTPS, or plain HTTP to this machine. */
export function isHttpsOrLoopback({ hostname, protocol }: URL): boolean {
  const isLoopback = /^(?:127(?:\.\d+){3}|\[::1\]|localhost)$/.test(hostname);
  return protocol === 'https:' || (protocol === 'http:' && isLoopback);
}
