/**
 * The plugins that make the bundle small and quick to load. Node.js scans the text of every module that it loads, and keeps
 * that text in memory.
 */

const BUILT_IN_IMPORT = /^import (?:([\w$]+),? )?(?:(\{.*\}) )?from ("node:.*");$/gm;

/**
 * Replaces each import of a module of Node.js with a call of `getBuiltinModule`. An `import` evaluates all lazy exports
 * of the module. For example, the export `WebSocket` of `node:http` loads the whole of undici.
 */
const LAZY_BUILT_INS = {
  name: 'lazy-built-ins',
  renderChunk(code) {
    const replaced = code.replaceAll(BUILT_IN_IMPORT, (_line, whole, names, id) =>
      [whole, names?.replaceAll(' as ', ': ')]
        .filter(Boolean)
        .map((target) => `const ${target} = globalThis.process.getBuiltinModule(${id});`)
        .join(' '),
    );
    // No line has moved, so the source map stays valid.
    return { code: replaced, map: null };
  },
};

/** Removes blanks and shortens the names of variables. Functions and classes keep their names, for stack traces. */
const MINIFY = {
  name: 'minify',
  async renderChunk(code, { fileName }) {
    const { minify } = await import('vite');
    const minified = await minify(fileName, code, {
      module: true,
      sourcemap: true,
      compress: false,
      // Tests change the reserved constant, to make other builds.
      mangle: {
        toplevel: true,
        keepNames: { function: true, class: true },
        reserved: ['REDUCERS_MAX'],
      },
      codegen: { asciiOnly: true, legalComments: 'inline' },
    });
    if (minified.errors.length > 0) this.error(`${fileName}: ${minified.errors[0].message}`);
    return { code: minified.code, map: minified.map };
  },
};

/**
 * Starts a line for each top-level statement, and for each member of a top-level class. Node.js prints the whole source
 * line of an uncaught error, and a minified module is a single line of up to a megabyte.
 */
const BREAK_LINES = {
  name: 'break-lines',
  renderChunk(code, _chunk, _options, { magicString }) {
    for (const statement of this.parse(code).body) {
      const value = statement.declarations?.[0].init ?? statement;
      const members = value.body?.type === 'ClassBody' ? value.body.body : [];
      for (const { start } of [statement, ...members]) {
        if (start > 0) magicString.appendLeft(start, '\n');
      }
    }
    return magicString;
  },
};

/**
 * V8 keeps the text of a module at two bytes a character if any character is beyond Latin-1. The minifier escapes all
 * characters beyond ASCII everywhere but in tagged templates, such as html`…`. This plugin escapes the rest.
 */
const ASCII_ONLY = {
  name: 'ascii-only',
  generateBundle(_options, files) {
    const escape = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
    for (const file of Object.values(files).filter(({ type }) => type === 'chunk')) {
      const [raw] = /String\.raw`[^`]*[\u0080-\uffff]/.exec(file.code) ?? [];
      if (raw) this.error(`${file.fileName}: escaping would change ${raw}; use a plain string`);
      file.code = file.code.replaceAll(/[\u0080-\uffff]/g, escape);
    }
  },
};

export const COMPACT_TEXT = [LAZY_BUILT_INS, MINIFY, BREAK_LINES, ASCII_ONLY];
