import { inBackground } from '../base/environment.js'
import { RoostError } from '../base/errors.js'
import { contentOf, withoutLocation } from './uploads.js'

/** @typedef {import('../base/wire').AttachmentRecord} AttachmentRecord */
/** @typedef {import('../../client').FileURI} FileURI */

const PREVIEW_PIXELS = 16
const MAX_PREVIEW = 2_048
/** A video that has not told its size after so many milliseconds is sent without it. */
const MEASURE_WITHIN = 3_000
/** Nodes sign an address for 5 minutes. Reusing it lets the browser's cache work. */
const REUSE_FOR = 240_000
const MAX_ADDRESSES = 500
/** Begins an avatar that is an uploaded photo. */
const UPLOAD = 'upload:'
const DESCRIBING_FIELDS = /^(name|type|size|width|height|preview|duration|waveform|original)$/

/** Describes the files that the user sends, and finds those that they get. */
export class Files {
  #core
  /** @type {Map<string, { url: Promise<string>, until: number }>} */
  #addresses = new Map()
  /** @type {Promise<AttachmentRecord[]>} */
  #described = Promise.resolve([])

  /** @param {import('./core.js').Core} core */
  constructor(core) {
    this.#core = core
  }

  /**
   * Resolves in the order of the calls, however long a picture takes to decode.
   * @param {(Blob | import('../../client').FileDraft | FileURI)[]} files @param {boolean} [original]
   */
  describe(files, original) {
    const choice = original && { original }
    const described = Promise.all(files.map(async file => ({ ...choice, ...await describe(file) })))
    return (this.#described = this.#described.catch(() => {}).then(() => described))
  }

  /**
   * Uploads a photo, and returns the avatar that names it. Any other avatar stays as it is.
   * @param {Blob | FileURI | string | null | undefined} avatar @param {boolean} [original]
   */
  async avatar(avatar, original) {
    if (!avatar || typeof avatar !== 'object') return /** @type {string | null | undefined} */ (avatar)
    return UPLOAD + (await this.upload(avatar, original)).file_id
  }

  /** @param {Blob | import('../../client').FileDraft | FileURI} draft @returns {Promise<AttachmentRecord>} */
  async upload(draft, isOriginal = false) {
    const { http } = this.#core
    const { blob, original = isOriginal, ...file } = await describe(draft)
    const { file_id, upload } = await http.post('/files', file)
    const content = await contentOf(blob)
    const body = original ? content : await withoutLocation(content)
    await http.upload(upload, { body, signal: new AbortController().signal, onProgress() {} })
    return { ...file, file_id }
  }

  /** @param {string | null} avatar @param {boolean} fresh */
  async avatarURL(avatar, fresh) {
    return avatar?.startsWith(UPLOAD) && avatar !== UPLOAD ? this.url({ id: avatar.slice(UPLOAD.length) }, fresh) : null
  }

  /** @param {{ id?: string, fileId?: string | null, blob?: any }} attachment @param {boolean} fresh */
  async url({ fileId, id = fileId ?? undefined, blob }, fresh) {
    if (!id) {
      if (!blob) throw new RoostError('unknown_file', 'it has no file')
      if (blob.uri) return blob.uri
      const url = URL.createObjectURL(blob)
      inBackground(this.#core.environment.setTimer(() => URL.revokeObjectURL(url), REUSE_FOR))
      return url
    }
    const known = this.#addresses.get(id)
    if (known && !fresh && Date.now() < known.until) return known.url
    // The id in an avatar is somebody else's text, and must not turn this into another call.
    const url = this.#core.http.get(`/files/${encodeURIComponent(id)}`, { redirect: 'false' })
      .then(answer => this.#core.nodes.complete(answer.url))
    url.catch(() => this.#addresses.delete(id))
    if (this.#addresses.size >= MAX_ADDRESSES) this.forget()
    this.#addresses.set(id, { url, until: Date.now() + REUSE_FOR })
    return url
  }

  forget() {
    this.#addresses.clear()
  }
}

/**
 * @param {Blob | import('../../client').FileDraft | FileURI} file
 * @returns {Promise<AttachmentRecord & { blob: Blob }>}
 */
async function describe(file) {
  if (!('blob' in file || 'slice' in file)) {
    // The URI is kept instead of the bytes, so that any store can hold the message.
    const { uri, name, type, ...said } = file
    const blob = await contentOf(file)
    return describe(/** @type {any} */ ({ ...said, blob: { uri, name, type: type || blob.type, size: blob.size } }))
  }
  const { blob, ...given } = 'blob' in file ? file : { blob: file }
  // A node refuses unknown fields, such as those that an image picker adds.
  const said = Object.fromEntries(Object.entries(given).filter(([name]) => DESCRIBING_FIELDS.test(name)))
  return {
    name: /** @type {File} */ (blob).name || 'file',
    type: blob.type.split(';')[0] || 'application/octet-stream',
    size: blob.size,
    // What this platform can't decode is sent without a preview.
    ...(blob.type.startsWith('image/') && await measure(blob).catch(() => {})),
    ...(blob.type.startsWith('video/') && await measureVideo(blob).catch(() => {})),
    ...said,
    blob,
  }
}

/** @param {Blob} picture */
async function measure(picture) {
  const bitmap = await createImageBitmap(picture)
  const { width, height } = bitmap
  const scale = PREVIEW_PIXELS / Math.max(width, height)
  const canvas = document.createElement('canvas')
  canvas.width = Math.ceil(width * scale)
  canvas.height = Math.ceil(height * scale)
  const context = canvas.getContext('2d')
  // Browsers that resist fingerprinting give back random or white pixels, even of an empty canvas.
  const isNoise = context?.getImageData(0, 0, canvas.width, canvas.height).data.some(value => value > 16)
  context?.drawImage(bitmap, 0, 0, canvas.width, canvas.height)
  bitmap.close()
  const preview = canvas.toDataURL()
  return { width, height, preview: !isNoise && preview.length <= MAX_PREVIEW ? preview : undefined }
}

/** @param {Blob} blob */
async function measureVideo(blob) {
  const video = Object.assign(document.createElement('video'), { preload: 'metadata', src: URL.createObjectURL(blob) })
  await new Promise(resolve => setTimeout(video.onloadedmetadata = video.onerror = resolve, MEASURE_WITHIN))
  URL.revokeObjectURL(video.src)
  return video.videoWidth ? { width: video.videoWidth, height: video.videoHeight } : {}
}
