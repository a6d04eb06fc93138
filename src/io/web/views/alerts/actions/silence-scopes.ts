/** The wider silences that the quick silence offers: everything on the host of an alert, and all alerts with its name. */

import { isNamedAfterIntake, isPageByHand } from '#base/lib/text/alert-names.ts';
import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import type { SilencePreview } from '#service/api/silences.ts';
import { resource } from '../../../core/api.ts';
import { filterText, type Filter } from '../../../core/filters.ts';
import { read } from '../../../core/request.ts';

export interface Scope extends Pick<SilencePreview, 'teams'> {
  /** What the silence covers, such as `Everything on web-1`. */
  readonly title: string;
  readonly filter: Filter;
  /** The number of firing alerts that the filter selects. Undefined until the server has counted them. */
  readonly count?: number;
}

/** The labels that usually name a machine. */
const HOST_LABELS = ['host', 'hostname', 'instance', 'node', 'nodename', 'server', 'device'];
/** Matches a host name or an address with a port, such as `web-1:9100` or `[::1]:9100`. */
const WITH_PORT = /^([^:/]+|\[.*\]):\d+$/;

/** Returns the scopes for alerts that share these labels. */
export function scopesOf(labels: Readonly<Record<string, string>>): readonly Scope[] {
  const names = HOST_LABELS.filter((name) => labels[name]);
  const hosts = names.map((name): Scope => {
    const value = labels[name] ?? '';
    const host = WITH_PORT.exec(value)?.[1];
    return {
      title: `Everything on ${names.length > 1 ? `${name} ` : ''}${host ?? value}`,
      filter: host === undefined ? { name, operator: '=', value } : onAnyPort(name, host),
    };
  });
  const { alertname: value } = labels;
  // All pages by hand have one name, so its silence would mute every later page to anybody.
  if (!value || isPageByHand(labels)) return hosts;
  const filter: Filter = { name: 'alertname', operator: '=', value };
  const title = `All alerts ${isNamedAfterIntake(labels) ? 'of the intake' : 'named'} ${value}`;
  return [...hosts, { title, filter }];
}

/** Each exporter of a host has its own port, and a host that goes down takes all of them with it. */
function onAnyPort(name: string, host: string): Filter {
  return { name, operator: '=~', value: `${quoteMeta(host)}(:[0-9]+)?` };
}

/** Adds the count and the teams to a scope. A host without a port is widened to all ports if other alerts name it with a port. */
export async function withCount(scope: Scope): Promise<Scope> {
  const { name, operator, value } = scope.filter;
  const exact = await previewed(scope);
  if (name === 'alertname' || operator !== '=') return exact;
  const wider = await previewed({ ...scope, filter: onAnyPort(name, value) });
  return wider.count > exact.count ? wider : exact;
}

async function previewed(scope: Scope): Promise<Scope & { readonly count: number }> {
  const path = resource('/silences/preview', { query: { filter: filterText(scope.filter) } });
  const { matching, teams } = await read(path);
  return { ...scope, count: matching, teams };
}
