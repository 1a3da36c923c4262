const SCRIPT = ['markup', 'clike', 'javascript']

/**
 * The grammars of Prism, each with the files that must run before it. `Web/build` takes the names from this
 * file. Markup comes before styles and scripts, because those add themselves to it.
 * @type {Record<string, string[]>}
 */
const NEEDS = {
  bash: [], c: ['clike'], cpp: ['clike', 'c'], csharp: ['clike'], css: ['markup'], dart: ['clike'], diff: [],
  docker: [], go: ['clike'], hcl: [], html: [...SCRIPT, 'css'], ini: [], java: ['clike'],
  javascript: ['markup', 'clike'], json: [], jsx: SCRIPT, kotlin: ['clike'], lua: [], makefile: [], markup: [],
  php: ['markup', 'markup-templating'], powershell: [], python: [], r: [], ruby: ['clike'], rust: [],
  scala: ['clike', 'java'], sql: [], swift: [], toml: [], tsx: [...SCRIPT, 'jsx', 'typescript'], typescript: SCRIPT,
  yaml: [],
}

/** The other names that people write behind a fence. */
const ALIASES = new Map(Object.entries({
  sh: 'bash', shell: 'bash', zsh: 'bash', h: 'c', 'c++': 'cpp', cc: 'cpp', hpp: 'cpp', 'c#': 'csharp', cs: 'csharp',
  patch: 'diff', dockerfile: 'docker', golang: 'go', terraform: 'hcl', tf: 'hcl', js: 'javascript', mjs: 'javascript',
  jsonc: 'json', kt: 'kotlin', make: 'makefile', xml: 'markup', svg: 'markup', ps1: 'powershell', py: 'python',
  rb: 'ruby', rs: 'rust', ts: 'typescript', yml: 'yaml',
}))

export const GRAMMARS = Object.keys(NEEDS)

/**
 * Returns the grammar for the word behind a fence, or undefined if there is none.
 * @param {string} language
 */
export function grammarOf(language) {
  const name = language.toLowerCase()
  return GRAMMARS.includes(name) ? name : ALIASES.get(name)
}

/**
 * Returns the files that a grammar needs, in the order in which they must run. HTML has no file of its own.
 * @param {string} grammar
 */
export const filesOf = grammar =>
  ['core', ...NEEDS[grammar], ...grammar === 'html' ? [] : [grammar]].map(name => `prism-${name}.min.js`)
