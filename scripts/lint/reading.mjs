/** The lint rules against two forms that save a line at the reader's cost. `npm run fix` unfolds both forms. */

/** Reports `yield void work()`, which hides the work inside a pause. */
const noYieldVoid = {
  meta: { fixable: 'code' },
  create(context) {
    return {
      YieldExpression(node) {
        const { argument, parent } = node;
        if (argument?.type !== 'UnaryExpression' || argument.operator !== 'void') return;
        const fix = (fixer) => {
          if (parent.type !== 'ExpressionStatement') return null;
          const statements = `${context.sourceCode.getText(argument.argument)};\nyield;`;
          const isInBlock = parent.parent.type === 'BlockStatement';
          return fixer.replaceText(parent, isInBlock ? statements : `{\n${statements}\n}`);
        };
        context.report({ node, fix, message: 'Write the work and `yield` as two statements.' });
      },
    };
  },
};

/** Reports `const [a, b] = [x, y]`, where the reader must count to pair each name with its value. */
const noPairedDeclaration = {
  meta: { fixable: 'code' },
  create(context) {
    const textOf = (node) => context.sourceCode.getText(node);
    return {
      VariableDeclarator(node) {
        const { id, init, parent } = node;
        if (id.type !== 'ArrayPattern' || init?.type !== 'ArrayExpression') return;
        if (id.elements.length !== init.elements.length) return;
        if (![...id.elements, ...init.elements].every(isSingle)) return;
        const fix = (fixer) => {
          // The unfolded form has no place for a comment inside the list.
          if (context.sourceCode.getCommentsInside(node).length > 0) return null;
          const listType = id.typeAnnotation?.typeAnnotation;
          const pairs = id.elements.map((name, i) => {
            const type = listType?.elementTypes?.[i] ?? listType?.elementType;
            return `${textOf(name)}${type ? `: ${textOf(type)}` : ''} = ${textOf(init.elements[i])}`;
          });
          const isStatement = ['BlockStatement', 'Program'].includes(parent.parent.type);
          return fixer.replaceText(node, pairs.join(isStatement ? `;\n${parent.kind} ` : ', '));
        };
        context.report({ node, fix, message: 'Declare each name beside its value.' });
      },
    };
  },
};

/** oxlint loads a plugin by its default export. */
export default {
  meta: { name: 'reading' },
  rules: { 'no-yield-void': noYieldVoid, 'no-paired-declaration': noPairedDeclaration },
};

/** Whether an element of a list stands for exactly one value: it is no hole, no spread and has no default. */
function isSingle(element) {
  return (
    element !== null &&
    !['SpreadElement', 'RestElement', 'AssignmentPattern'].includes(element.type)
  );
}
