import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { posix } from 'node:path'

const ROOT = new URL('../../', import.meta.url)

/** The floors, from the lowest. The files beside them are entry points with fixed URLs, and count as the shell. */
const FLOORS = ['base', 'conversation', 'features', 'shell']
const FEATURE_LIST = 'shell/features.js'
/** The node serves these beside the chat. */
const OUTSIDE = /^(client\.js$|client\/|marked\.min\.js$)/

/** A path from the importing file: a static or dynamic import, or one of a type. */
const RELATIVE = /['"`](\.\.?\/[^'"`\s$]+\.(?:js|css))['"`]/g
const STYLE_IMPORT = /^@import "([^.].*)";$/gm
/** A path from the chat's folder, as for `show`, `load` or a stylesheet. A computed one counts up to its variable. */
const FROM_ROOT = new RegExp(`(?:['"]|(?<!\\*.*|// .*)\`|\\$\\{FILES\\})((?:${FLOORS.join('|')})/[\\w./-]*)`, 'g')

/** The chat's scripts, styles and markup, by their paths. */
export const readChat = () => new Map(readdirSync(ROOT, { recursive: true })
  .filter(path => /\.(js|css|html)$/.test(path) && !path.startsWith('tests/'))
  .map(path => [path, readFileSync(new URL(path, ROOT), 'utf8')]))

/** The name of the feature that a path belongs to, if any. */
const featureOf = path => /^features\/([^/]+)/.exec(path)?.[1]

/** Whether a path belongs to a feature that has been deleted. The lists in the tests may still name such paths. */
export const isOfDeletedFeature = path =>
  Boolean(featureOf(path)) && !existsSync(new URL(`features/${featureOf(path)}`, ROOT))

const floorOf = path => FLOORS.indexOf(path.includes('/') ? path.split('/')[0] : 'shell')

function importsOf(path, text) {
  const found = pattern => [...text.matchAll(pattern)].map(([, name]) => name)
  const relative = [...found(RELATIVE), ...found(STYLE_IMPORT)].map(name => posix.join(posix.dirname(path), name))
  return [...new Set([...relative, ...found(FROM_ROOT)])].filter(name => !OUTSIDE.test(name))
}

/** Returns a sentence for each import that breaks the rules of the floors. */
export function violations(files) {
  const problems = []
  const uses = new Map([...files.keys()].map(featureOf).filter(Boolean).map(feature => [feature, new Set()]))
  for (const [path, text] of files) {
    if (floorOf(path) < 0) problems.push(`${path} is on no floor`)
    for (const target of importsOf(path, text)) {
      const [from, to] = [featureOf(path), featureOf(target)]
      const isFolder = target.endsWith('/') && target !== 'features/'
      if (!isFolder && !files.has(target)) problems.push(`${path} imports ${target}, which is not there`)
      else if (floorOf(target) > floorOf(path)) problems.push(`${path} imports ${target} from a higher floor`)
      else if (to && !from && path !== FEATURE_LIST) problems.push(`${path} names the feature ${to}`)
      else if (to && from && to !== from) uses.get(from).add(to)
    }
  }
  const listed = importsOf(FEATURE_LIST, files.get(FEATURE_LIST))
  for (const [feature, used] of uses) {
    if (!listed.includes(`features/${feature}/register.js`)) problems.push(`${feature} is not in the list of features`)
    // A set also visits what is added while it is iterated.
    const reached = new Set(used)
    for (const other of reached) uses.get(other)?.forEach(next => reached.add(next))
    if (reached.has(feature)) problems.push(`${feature} is in a circle of features`)
  }
  return problems
}
