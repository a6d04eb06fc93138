/** Counters of the frames and bytes of a channel with one member, for the metrics. */

export interface Traffic {
  framesSent: number;
  bytesSent: number;
  /**
   * Frames that were dropped: without a connection, with a full queue, or queued when the connection was
   * lost.
   */
  framesDropped: number;
  framesReceived: number;
  bytesReceived: number;
}

export function noTraffic(): Traffic {
  return { framesSent: 0, bytesSent: 0, framesDropped: 0, framesReceived: 0, bytesReceived: 0 };
}
