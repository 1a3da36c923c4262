import { FILES, own } from './storage.js'

/** Where the user's choice in the settings is stored. `theme.js` reads it too. */
export const CHOSEN_THEME = own('roost.theme')
export const CHOSEN_DENSITY = own('roost.density')

const BY_NIGHT = '(prefers-color-scheme: dark)'
/** @type {Record<string, string>} When the dark colours apply. */
const THEMES = { light: 'not all', dark: 'all', system: BY_NIGHT }

let source = ''
let added = ''
/** @type {Map<string, CSSStyleSheet>} All elements with a theme share its sheet. */
const sheets = new Map()

/** @param {string} path @returns {Promise<string>} */
async function fetchStyles(path, from = FILES) {
  const url = new URL(path, from).href
  const answer = await fetch(url)
  if (!answer.ok) throw new Error(`status ${answer.status}`)
  // A shadow root ignores `@import`. The build resolves it, but `--web-dir` serves the files as they are.
  const parts = (await answer.text()).split(/^@import "(.+)";$/m)
  return (await Promise.all(parts.map((part, index) => index % 2 ? fetchStyles(part, url) : part))).join('')
}

/** @param {string[]} paths of the stylesheets that the first screen needs */
export async function loadStyles(paths) {
  source ||= (await Promise.all(paths.map(path => fetchStyles(path)))).join('\n')
}

/**
 * Adds a stylesheet that a first visit does not need, also to the elements that are already in the page.
 * @param {string} path
 */
export async function addStyles(path) {
  const text = await fetchStyles(path)
  if (added.includes(text)) return
  added += text
  sheets.forEach(fill)
}

/**
 * The styles for a shadow root. A page can redefine `rem`, so that is replaced by the browser's own font size.
 * @param {string | null} theme
 */
export function sheetOf(theme) {
  const condition = THEMES[theme ?? ''] ?? THEMES.light
  return sheets.get(condition) ?? fill(new CSSStyleSheet(), condition)
}

/** @param {CSSStyleSheet} sheet @param {string} condition */
function fill(sheet, condition) {
  const rem = usualFontSize()
  const text = (source + added).replaceAll(BY_NIGHT, condition)
  sheet.replaceSync(text.replace(/([\d.]+)rem\b/g, (_, count) => `${count * rem}px`))
  sheets.set(condition, sheet)
  return sheet
}

function usualFontSize() {
  const probe = document.head.appendChild(document.createElement('meta'))
  probe.style.setProperty('font', 'initial', 'important')
  const size = parseFloat(getComputedStyle(probe).fontSize)
  probe.remove()
  return size || 16
}
