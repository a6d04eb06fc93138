/** Orders alerts by how much they need the user. */

import { SEVERITY_RANKS } from '#service/api/severity.ts';
import { isUnacked, partOf, type Row } from './rows.ts';

/** What the order depends on, apart from the alerts themselves. Each set has fingerprints. */
export interface Needs {
  /** The alerts whose escalation pages the user. */
  readonly pagingUser: ReadonlySet<string>;
  /** The alerts that the user has acknowledged, or that are held in the user's name. */
  readonly ofUser: ReadonlySet<string>;
  /** The alerts that somebody has acknowledged by hand. Nobody has looked at a held alert, so it is not among them. */
  readonly acknowledged: ReadonlySet<string>;
  readonly reachingNobody: ReadonlySet<string>;
  /** The alerts that their routes drop on purpose. */
  readonly dropped: ReadonlySet<string>;
}

/** Returns the rank of a row. Rows of a lower rank come first. */
export type Ranking = (row: Row) => number;

/** The lowest rank of the pending and the muted alerts, which need nobody yet. */
export const IDLE_RANK = 200;

/** Only a warning that pages the user can come before a critical alert. */
export function rankingOf(needs: Needs): Ranking {
  const { acknowledged, dropped, ofUser, pagingUser, reachingNobody } = needs;
  return (row) => {
    const part = partOf(row);
    if (part > 0) return IDLE_RANK + part;
    const { fingerprint } = row.alert;
    const severity = row.severityRank;
    if (dropped.has(fingerprint)) return 100 + severity;
    // A lesser alert that pages the user comes right after the critical alerts, whose ranks are 10 to 13.
    if (pagingUser.has(fingerprint)) return severity + (severity > SEVERITY_RANKS.warning ? 14 : 0);
    const rank = 10 + severity * 10;
    if (ofUser.has(fingerprint)) return rank;
    if (acknowledged.has(fingerprint)) return rank + 3;
    return rank + (reachingNobody.has(fingerprint) ? 1 : 2);
  };
}

/** Orders rows by their rank, in one pass. Rows of the same rank keep their order. */
export function rankRows(rows: readonly Row[], rankOf: Ranking): readonly Row[] {
  const byRank: Row[][] = [];
  for (const row of rows) (byRank[rankOf(row)] ??= []).push(row);
  return ([] as Row[]).concat(...Object.values(byRank));
}

/** Returns whether somebody other than `user` has acknowledged the alert, or holds it. */
export function isOfColleague({ ack }: Row, user: string): boolean {
  return ack !== null && !isSameName(ack.author, user);
}

/** Returns the rows that Take over covers: all firing alerts that `user` has not acknowledged by hand. */
export function notAckedBy(rows: readonly Row[], user: string): readonly Row[] {
  return rows.filter((row) => isUnacked(row) || isOfColleague(row, user));
}

/** Compares a name with the user's name. Case is ignored, because the user may have typed the name. */
export function isSameName(name: string, user: string): boolean {
  return name.toLowerCase() === user.toLowerCase();
}

/** Returns each name once. If `user` is among the names, the user comes first, as `you`. */
export function withUserFirst(names: readonly string[], user: string): readonly string[] {
  const others = names.filter((name) => !isSameName(name, user));
  return [...(others.length < names.length ? ['you'] : []), ...new Set(others)];
}
