/** Words what an event of an intake has done, for the web interface and for the history tools. */

interface IntakeEvent {
  readonly action: string;
  readonly effect:
    | 'opened'
    | 'updated'
    | 'raised'
    | 'closed'
    | 'answered'
    | 'not open'
    | 'outdated';
}

/** Says what an event did, such as `opened an alert`. */
export function effectText({ action, effect }: IntakeEvent): string {
  switch (effect) {
    case 'opened':
      return 'opened an alert';
    case 'updated':
      if (action === 'close')
        return 'reported no recovery, so the unanswered alert stays open for one round';
      return action === 'trigger' ? 'repeated an open alert' : 'changed the text of an alert';
    case 'raised':
      return "raised the severity of an alert, or the size of its sender's group";
    case 'closed':
      return 'closed an alert';
    case 'answered':
      return action === 'acknowledge' ? 'acknowledged an alert' : 'withdrew an acknowledgement';
    case 'not open':
      return `tried to ${action} an alert that was not open`;
    case 'outdated':
      return "tried to close an alert that, by the sender's clock, had opened again since";
  }
}
