// In private windows, Safari's IndexedDB refuses every record that contains a blob. It does take the blob's bytes.

/** @param {any} value @returns {boolean} */
export const hasBlob = value => value instanceof Blob ||
  (Array.isArray(value) || value?.constructor === Object) && Object.values(value).some(hasBlob)

/**
 * A record with bytes in place of its blobs. A file that can no longer be read becomes empty, and fails at its upload.
 * @param {any} value @returns {Promise<any>}
 */
export async function withoutBlobs(value) {
  if (value instanceof Blob) {
    const bytes = await value.arrayBuffer().catch(() => new ArrayBuffer(0))
    return { bytes, type: value.type, name: /** @type {File} */ (value).name }
  }
  if (Array.isArray(value)) return Promise.all(value.map(withoutBlobs))
  if (value?.constructor !== Object) return value
  const fields = Object.entries(value).map(async ([key, field]) => [key, await withoutBlobs(field)])
  return Object.fromEntries(await Promise.all(fields))
}

/**
 * The record as it was. It is changed in place.
 * @param {any} value @returns {any}
 */
export function withBlobs(value) {
  if (value?.bytes instanceof ArrayBuffer) return new File([value.bytes], value.name ?? 'file', { type: value.type })
  if (Array.isArray(value) || value?.constructor === Object) {
    for (const key of Object.keys(value)) value[key] = withBlobs(value[key])
  }
  return value
}
