/** The lint rule for the clients of the API: they name an operation, and never spell its path, so the compiler checks them. */

const message =
  "Do not spell a path of the API. In the browser, use `useData('/tokens')`, `resource` or `call`; in the command line, use `ask` with the operation.";

const noSpelledPath = {
  create(context) {
    const check = (node, text) => {
      if (/^\/?tocsin\/v1\b/.test(text)) context.report({ node, message });
    };
    return {
      Literal: (node) => check(node, String(node.value)),
      TemplateElement: (node) => check(node, node.value.raw),
    };
  },
};

export default { meta: { name: 'api' }, rules: { 'no-spelled-path': noSpelledPath } };
