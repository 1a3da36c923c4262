import { loadLanguage, translate } from './language.js'
import { FILES } from './storage.js'

/** @type {Document} */
let markup
/** @type {Promise<void> | undefined} */
let loading

/**
 * Loads the templates of the chat, in the user's language.
 * @param {string} path of their file @param {string} language goes before the browser's
 */
export const loadMarkup = (path, language) => loading ??= Promise.all([
  request(path), loadLanguage(language),
]).then(([loaded]) => {
  for (const { content } of loaded.querySelectorAll('template')) translate(content)
  markup = loaded
}, error => {
  loading = undefined
  throw error
})

/**
 * A copy of what a template holds, or of one element in it.
 * @param {string} id @param {string} [selector]
 */
export function copy(id, selector) {
  const { content } = /** @type {HTMLTemplateElement} */ (markup.getElementById(id))
  return document.importNode(selector && content.querySelector(selector) || content, true)
}

/**
 * Unlike `fetch`, this parses the file, so a page that demands Trusted Types has nothing to allow.
 * @param {string} path @returns {Promise<Document>}
 */
const request = path => new Promise((resolve, reject) => {
  const call = Object.assign(new XMLHttpRequest(), { responseType: 'document' })
  call.open('GET', FILES + path)
  call.onloadend = () => call.status === 200 ? resolve(call.response) : reject(new Error(`status ${call.status}`))
  call.send()
})
