/** Declares how a member asks another member for a file of its journal. Files are chosen by index, and never by name. */

/** The size of a piece. A member waits for each piece, so entries of the log never queue behind more than one piece. */
export const JOURNAL_PIECE_BYTES: number = 256 * 1024;

/**
 * The largest file that is taken from a member or from a backup. A file is held in memory while it is verified. A node
 * closes its files at about 16 MB.
 */
export const JOURNAL_COPY_BYTES_MAX: number = 256 * 1024 * 1024;

/** Asks for a piece of the newest file that has any of the entries `from` to `to`. */
export interface JournalRequest {
  readonly from: number;
  readonly to: number;
  /** Files that end before this log time have expired on the asking member, and are left out. */
  readonly sinceAt: number;
  readonly offset: number;
}

export interface JournalPiece {
  /** The first entry for which the file was chosen. The request for the next file ends before this entry. */
  readonly from: number;
  /** The size of the whole file; 0 if the member has no such file. */
  readonly size: number;
  readonly bytes: Uint8Array;
}

/** Answers the request of a member. Never rejects. */
export type ServeJournal = (member: string, request: JournalRequest) => Promise<JournalPiece>;

export interface JournalPeers {
  /** Returns the members that have caught up, in the order in which to ask them. Connected followers come before the leader. */
  members(): readonly string[];
  /** Resolves to null if the member is down, or does not answer in time. */
  ask(member: string, request: JournalRequest): Promise<JournalPiece | null>;
}
