/** Builds the path and the query of a request to the API. The browser and the command line share this code. */

/** Null and empty values are omitted, and a list becomes a repeated parameter. */
export type QueryValue = string | number | boolean | readonly string[] | null | undefined;

export type Query = Readonly<Record<string, QueryValue>>;

interface Options {
  /** If true, an empty string is sent as `name=`, and not omitted. */
  readonly keepsEmptyValues?: boolean;
}

/** Fills in the parameters of a path such as `/tokens/{name}`, and appends `input.query`. */
export function requestPath(
  template: string,
  input: { readonly query?: Query } = {},
  options: Options = {},
): string {
  const path = template.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(String(Reflect.get(input, name)).toWellFormed()),
  );
  return withQuery(path, input.query ?? {}, options);
}

/** Appends a query string to a path. */
export function withQuery(path: string, query: Query, options: Options = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    for (const each of [value].flat()) {
      if (each === null || each === undefined) continue;
      if (each !== '' || options.keepsEmptyValues) parameters.append(name, String(each));
    }
  }
  const text = parameters.toString();
  return text === '' ? path : `${path}?${text}`;
}
