/**
 * @typedef {import('../base/wire').PreviewRecord} PreviewRecord
 * @typedef {import('../../client').LinkPreview} LinkPreview
 */

/** @param {PreviewRecord} record @returns {LinkPreview} */
export const previewOf = ({ url, site, title = null, description = null, file_id: fileId = null }) =>
  ({ url, title, description, site, fileId })

/** @param {LinkPreview} preview @returns {PreviewRecord} */
export const previewRecord = ({ url, title, description, site, fileId }) =>
  ({ url, title, description, site, file_id: fileId })

/**
 * Returns the preview that a message keeps when the user gives it this content.
 * @param {Record<string, any>} message or a `send` @param {unknown} content @returns {PreviewRecord | undefined}
 */
export const keptPreview = ({ preview }, content) =>
  (preview && typeof content === 'string' && hasLink(content, preview.url) ? preview : undefined)

/**
 * The rule of the nodes: the text has this link, and not only a longer one. The scheme and a last slash may differ.
 * @param {string} text @param {string} url
 */
function hasLink(text, url) {
  const link = url.replace(/^[^/]*\/\/|\/$/g, '').replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  return RegExp(`(://|(?<![\\p{Cased}\\d./@-]))${link}(?![./?#&=:%+~_@(,-]*[\\p{Cased}\\d])`, 'u').test(text)
}

/** Once a node has said that previews are off, no link is sent to it for so many milliseconds. */
const OFF_FOR = 3_600_000

/** @type {WeakMap<object, number>} When each client was last told that previews are off. */
const toldOff = new WeakMap()

/**
 * @param {import('../core/core.js').Core} core @param {string} url @param {{ signal?: AbortSignal }} options
 * @returns {Promise<LinkPreview | null>}
 */
export async function previewLink({ http }, url, { signal } = {}) {
  if (performance.now() - (toldOff.get(http) ?? -Infinity) < OFF_FOR) return null
  return http.post('/previews', { url }, { signal }).then(previewOf, error => {
    if (error.status === 404) toldOff.set(http, performance.now())
    return [404, 422].includes(error.status) ? null : Promise.reject(error)
  })
}
