/**
 * The lint rule for all code that runs inside a node: a walk over a table of the state must be able to yield to the
 * event loop.
 *
 * It reports each call that returns all rows of a table (`entries`, `rowsOf`, `allDue`, and the walks of a
 * transaction), unless the caller is a generator that yields for each row of its loop. If a table is known to be small,
 * disable the rule there with a comment that says so. test/io/base/lib/turns.test.ts counts the rows that are visited
 * between two yields.
 */

const WALKS = new Set(['entries', 'pagesOf', 'rowsOf', 'allDue', 'entriesOf']);
const MODULES = /\/(?:table|pages|timers|table-changes)\.ts$/;
/** Tables that have a row for each member of the cluster, and a bound of their own. */
const SMALL = new Set(['members', 'requests', 'audit']);

const message =
  'A table may have millions of rows: walk it in a generator that pauses (projections/fold/state/store/interruptible.ts).';

const interruptible = {
  create(context) {
    const walks = new Set();
    return {
      ImportDeclaration({ source, specifiers }) {
        if (!MODULES.test(source.value)) return;
        for (const { imported, local } of specifiers) {
          if (WALKS.has(imported?.name)) walks.add(local.name);
        }
      },
      CallExpression(node) {
        const { callee } = node;
        const isWalk =
          callee.type === 'Identifier'
            ? walks.has(callee.name)
            : callee.object?.name === 'tx' && /^(?:entries|rows|walk)$/.test(callee.property?.name);
        if (!isWalk || isSmall(node.arguments[0]) || isPassedOn(node)) return;
        if (!isInGenerator(node) || !pausesForEach(node)) context.report({ node, message });
      },
    };
  },
};

/** oxlint loads a plugin by its default export. */
export default { meta: { name: 'walks' }, rules: { interruptible: interruptible } };

function isSmall(table) {
  return [table?.property?.name, table?.value, table?.name].some((name) => SMALL.has(name));
}

/** `return entries(…)` walks nothing yet: whoever gets the walk does. */
function isPassedOn({ parent }) {
  return parent.type === 'ReturnStatement' || parent.type === 'ArrowFunctionExpression';
}

function isInGenerator(node) {
  for (let each = node.parent; each; each = each.parent) {
    if (/Function/.test(each.type)) return each.generator === true;
  }
  return false;
}

/** A loop over the walk itself has a statement that always yields; other users of it pause by themselves. */
function pausesForEach(node) {
  const { parent } = node;
  if (parent.type !== 'ForOfStatement' || parent.right !== node) return true;
  const statements = parent.body.type === 'BlockStatement' ? parent.body.body : [parent.body];
  return statements.some(({ type, expression, declarations }) => {
    if (type === 'VariableDeclaration') {
      return declarations.some(({ init }) => init?.type === 'YieldExpression');
    }
    return type === 'ExpressionStatement' && expression.type === 'YieldExpression';
  });
}
