/** Tells from a URL alone whether a service on the internet can reach it. */

/** These patterns match the addresses and the host names that only a private network can reach. */
const PRIVATE_HOSTS = [
  /^(?:0|10|127)(?:\.\d+){3}$/,
  /^(?:169\.254|172\.(?:1[6-9]|2\d|3[01])|192\.168|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7]))(?:\.\d+){2}$/,
  /^\[(?:::1?\]|f[cd][\da-f]{2}:|fe[89ab][\da-f]:)/,
  /^[^.:]+\.?$/,
  /\.(?:home\.arpa|internal|lan|local|localhost|svc)\.?$/,
];

export function isPrivateUrl(url: string): boolean {
  const host = URL.parse(url)?.hostname ?? '';
  return PRIVATE_HOSTS.some((each) => each.test(host));
}
