/** Lets a view handle the submission of a form itself. */

/** Returns a handler for `onSubmit` that runs `action`, and keeps the browser from loading another page. */
export function submitWith(action: () => unknown): (event: Event) => void {
  return (event) => {
    event.preventDefault();
    action();
  };
}
