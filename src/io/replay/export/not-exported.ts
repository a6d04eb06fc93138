/** The error of an export that was refused. Its message tells the user why. */
export class NotExported extends Error {}
