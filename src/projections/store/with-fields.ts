/**
 * Copies of rows that get further fields.
 *
 * In Node.js 20, `{...row, field}` gives each result a hidden class of its own if `row` lacks the field. That takes
 * thirty times as long as a copy, and the class is larger than the row. A literal that begins with a field is not affected.
 */

/** The same as `{...row, ...fields}`. No key may be `__proto__`. */
export function withFields<Row extends object>(row: Row, fields: Partial<Row>): Row {
  return Object.assign({}, row, fields);
}
