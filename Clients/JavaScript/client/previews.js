/**
 * @typedef {import('./wire').PreviewRecord} PreviewRecord
 * @typedef {import('../client').LinkPreview} LinkPreview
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
  (preview && typeof content === 'string' && content.includes(preview.url) ? preview : undefined)

/**
 * @param {import('./core.js').Core} core @param {string} url @param {{ signal?: AbortSignal }} options
 * @returns {Promise<LinkPreview | null>}
 */
export async function previewLink({ http }, url, { signal } = {}) {
  const answer = http.post('/previews', { url }, { signal })
  // Nodes before version 1.2 answer with 404 too.
  return answer.then(previewOf, error => ([404, 422].includes(error.status) ? null : Promise.reject(error)))
}
