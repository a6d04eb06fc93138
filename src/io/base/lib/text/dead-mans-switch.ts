/** Names the dead man's switch: the `http` monitor that pings an outside service, which notices when the pings stop. */

/** The URL of the monitor with this name is a secret, because whoever knows it can ping the service while Tocsin is down. */
export const DEAD_MANS_SWITCH = 'dead-mans-switch';
