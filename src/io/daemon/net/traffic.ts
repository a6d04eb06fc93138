/** Counts the frames and bytes on one channel to one member, for the metrics. */

export interface Traffic {
  framesSent: number;
  bytesSent: number;
  /**
   * Frames that were dropped because there was no connection, the queue was full, or the connection was lost while they
   * were queued.
   */
  framesDropped: number;
  framesReceived: number;
  bytesReceived: number;
}

export function noTraffic(): Traffic {
  return { framesSent: 0, bytesSent: 0, framesDropped: 0, framesReceived: 0, bytesReceived: 0 };
}
