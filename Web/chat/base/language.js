import { FILES, onDevice, own } from './storage.js'

/**
 * The code and the markup are in English. A file in `languages/` maps each English text to its translation, or, if it
 * has a `{count}`, to the forms that `Intl.PluralRules` tells apart.
 * @typedef {Record<string, string | Record<string, string>>} Words
 */

export const LANGUAGES = ['en', 'de', 'es', 'ja', 'ar']
/** Where the user's choice in the settings is stored. */
export const CHOSEN_LANGUAGE = own('roost.language')

const ATTRIBUTES = ['aria-label', 'placeholder', 'title']
export const RIGHT_TO_LEFT = /[\u0590-\u08ff]/

/** One of `LANGUAGES`, and the same with the user's region. */
export let language = 'en', locale = 'en'
/** @type {Words} */
let words = {}
let plurals = new Intl.PluralRules(locale)
/** @type {Promise<void> | undefined} */
let loading

export const direction = () => language === 'ar' ? 'rtl' : 'ltr'

/**
 * The first of the tags whose language there is a file for.
 * @param {readonly string[]} tags
 */
export function chooseLocale(tags) {
  const parsed = tags.map(tag => /^([a-z]{2})(?:[-_]([a-z]{2}|\d{3}))?(?![a-z])/i.exec(tag)?.slice(1) ?? [''])
  const [name, region] = parsed.find(([name]) => LANGUAGES.includes(name.toLowerCase())) ?? ['en']
  return name.toLowerCase() + (region ? `-${region.toUpperCase()}` : '')
}

/**
 * Returns all the texts of a language's file. Those that only one feature uses are grouped there under its folder.
 * @param {Record<string, any>} file @returns {Words}
 */
export const wordsIn = file => Object.fromEntries(Object.entries(file)
  .flatMap(([key, value]) => /^features\//.test(key) ? Object.entries(value) : [[key, value]]))

/** @param {string} chosen a result of `chooseLocale` @param {Words} translations */
export function speak(chosen, translations) {
  [locale, language, words, plurals] = [chosen, chosen.slice(0, 2), translations, new Intl.PluralRules(chosen)]
}

/**
 * A page has one language, so the first call decides. If its file cannot be loaded, it is English.
 * @param {string} preferred goes before the user's choice and the browser's languages
 */
export function loadLanguage(preferred = '') {
  const stored = onDevice.getItem(CHOSEN_LANGUAGE) ?? ''
  // The browser may know the region, which decides how times and numbers are written.
  const withRegion = navigator.languages.find(tag => tag.startsWith(`${stored}-`)) ?? stored
  const chosen = chooseLocale([preferred, withRegion, ...navigator.languages])
  return loading ??= fetch(`${FILES}languages/${chosen.slice(0, 2)}.json`)
    .then(answer => answer.json()).then(file => speak(chosen, wordsIn(file)), () => {})
}

/**
 * A text in the user's language, with its `{placeholders}` filled.
 * @param {string} english @param {Record<string, string | number>} values
 */
export function t(english, values = {}) {
  const found = words[english] ?? english
  const text = typeof found === 'string' ? found : found[plurals.select(Number(values.count))] ?? found.other
  return text.replace(/\{(\w+)\}/g, (_, name) => inSentence(values[name]))
}

/** @param {string | number} value */
function inSentence(value) {
  if (typeof value === 'number') return value.toLocaleString(locale)
  // Isolated, so that a name in the other direction does not reorder the words around it.
  return direction() === 'rtl' || RIGHT_TO_LEFT.test(value) ? `\u2068${value}\u2069` : value
}

/**
 * Translates the texts and labels of markup.
 * @param {Element | DocumentFragment} root
 */
export function translate(root) {
  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT)
  while (texts.nextNode()) {
    const text = /** @type {Text} */ (texts.currentNode)
    text.data = text.data.replace(/\S(.*\S)?/, english => t(english))
  }
  for (const name of ATTRIBUTES) {
    for (const labelled of root.querySelectorAll(`[${name}]`)) {
      labelled.setAttribute(name, t(labelled.getAttribute(name) ?? ''))
    }
  }
}
