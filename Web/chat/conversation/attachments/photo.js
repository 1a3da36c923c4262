const LONG_SIDE = 2048
/** Panoramas and long screenshots keep this much of their short side, so that they can still be read. */
const SHORT_SIDE = 720
/** Phones refuse canvases that are much larger. */
const LONGEST_SIDE = 8192
/** A larger PNG is a photo rather than a screenshot, and JPEG suits it better. */
const MAX_PNG_BYTES = 1.5e6
const QUALITY = 0.85

/** Systems give no type to formats that they do not know, such as those of cameras. */
const EXTENSIONS = /\.(jpe?g|hei[cf]|avif|jxl|tiff?|dng|cr[23]|nef|arw|orf|raf|rw2)$/i

/** @param {File} file */
export const isPhoto = ({ type, name }) => /^image\/(?!svg)/.test(type) || EXTENSIONS.test(name)

/** @type {WeakMap<File, Promise<File | null>>} */
const prepared = new WeakMap()
/** @type {Promise<unknown>} One at a time, because a decoded photo takes 50 MB and more. */
let queue = Promise.resolve()

/**
 * A picture without its metadata, such as where it was taken, upright and scaled down. Other files stay as they are.
 * The client library removes the place from videos, and from a HEIC or AVIF picture that this browser cannot read.
 * Null for any other picture that it cannot read.
 * @param {File} file @returns {Promise<File | null>}
 */
export function forSending(file) {
  const result = prepared.get(file) ?? queue.then(() => prepare(file)).catch(() => null)
  if (!prepared.has(file)) queue = result
  prepared.set(file, result)
  return result
}

/**
 * The size in pixels at which a picture is sent.
 * @param {number} width @param {number} height
 */
export function scaledSize(width, height) {
  const [short, long] = [Math.min(width, height), Math.max(width, height)]
  const scale = Math.min(1, Math.max(LONG_SIDE / long, SHORT_SIDE / short), LONGEST_SIDE / long)
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) }
}

/** @param {File} file */
async function prepare(file) {
  // A recording is a description around its bytes.
  if (!(file instanceof Blob)) return file
  const format = formatOf(new Uint8Array(await file.slice(0, 12).arrayBuffer()))
  if (format ? format === 'avis' : !isPhoto(file)) return file
  return format === 'heif' ? convert(file, format).catch(() => file) : convert(file, format)
}

/** @param {File} file @param {string | undefined} format */
async function convert(file, format) {
  const bytes = new Uint8Array(await file.arrayBuffer())
  const frames = await bareAnimation(bytes, format)
  let picture = frames ? new Blob(frames, { type: `image/${format}` }) : await redraw(file, format)
  // A screenshot has few colours, and is packed better than a canvas would do it.
  if (picture.size > file.size) picture = await bareStill(bytes, format).catch(() => null) ?? picture
  const extension = picture.type.slice('image/'.length).replace('jpeg', 'jpg')
  const name = picture.type === file.type ? file.name : `${file.name.replace(/\.[^.]*$/, '')}.${extension}`
  return new File([picture], name, { type: picture.type })
}

/**
 * Only pixels get through a canvas. The browser turns them as the metadata says.
 * @param {File} file @param {string | undefined} format
 */
async function redraw(file, format) {
  if (!canReadCanvas()) throw new Error('the canvas gives noise')
  const bitmap = await createImageBitmap(file)
  const canvas = Object.assign(document.createElement('canvas'), scaledSize(bitmap.width, bitmap.height))
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'))
  context.imageSmoothingQuality = 'high'
  context.drawImage(bitmap, 0, 0, canvas.width, canvas.height)
  bitmap.close()
  if (format === 'jpeg') return encode(canvas, 'image/jpeg')
  if (hasTransparency(context.getImageData(0, 0, canvas.width, canvas.height))) return encode(canvas, 'image/png')
  const exact = format === 'png' || format === 'gif' ? await encode(canvas, 'image/png') : null
  return exact && exact.size <= MAX_PNG_BYTES ? exact : encode(canvas, 'image/jpeg')
}

/**
 * Whether a canvas gives back what was drawn. Against fingerprinting, Tor Browser and its relatives answer with random
 * or white pixels. Brave and Safari only shift the colours by a trace, which does a photo no harm.
 */
export function canReadCanvas() {
  const context = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'))
  context.fillStyle = '#808080'
  context.fillRect(0, 0, 4, 4)
  return context.getImageData(0, 0, 4, 4).data.every((value, index) => index % 4 === 3 || Math.abs(value - 0x80) < 16)
}

/** @param {ImageData} pixels */
function hasTransparency({ data }) {
  for (let alpha = 3; alpha < data.length; alpha += 4) if (data[alpha] < 255) return true
  return false
}

/** @param {HTMLCanvasElement} canvas @param {string} type @returns {Promise<Blob>} */
export const encode = (canvas, type) => new Promise((resolve, reject) =>
  canvas.toBlob(blob => blob ? resolve(blob) : reject(new Error('the picture is too large')), type, QUALITY))

// What the bytes of a picture say, whatever its file is called.

/** @type {[string, RegExp][]} */
const SIGNATURES = [
  ['jpeg', /^\xff\xd8\xff/], ['png', /^\x89PNG/], ['gif', /^GIF8[79]a/], ['webp', /^RIFF.{4}WEBP/s],
  ['tiff', /^(II\*\0|MM\0\*)/], ['heif', /^.{4}ftyp(hei[cxms]|hev[cx]|m[is]f1|avif)/s], ['avis', /^.{4}ftypavis/s],
]

/**
 * The format, by the first 12 bytes.
 * @param {Uint8Array} bytes
 */
const formatOf = bytes => SIGNATURES.find(([, signature]) => signature.test(String.fromCharCode(...bytes)))?.[0]

/**
 * The parts of an animation without its metadata, since a canvas would keep only the first frame. Null for a still
 * picture. Throws if the file is damaged.
 * @param {Uint8Array} bytes @param {string | undefined} format @returns {Promise<Uint8Array[] | null>}
 */
async function bareAnimation(bytes, format) {
  if (format === 'gif') return (await import('./animation.js')).bareGIF(bytes)
  if (format !== 'png' && format !== 'webp') return null
  // A picture without these chunks is still. It needs no further code, so it can be sent without a connection.
  if (!/acTL|ANIM/.test(new TextDecoder('latin1').decode(bytes))) return null
  const { barePNG, bareWebP } = await import('./animation.js')
  return format === 'png' ? barePNG(bytes) : bareWebP(bytes)
}

/**
 * A still picture as it is, but without its metadata. Null for formats whose metadata may say how to turn them.
 * @param {Uint8Array} bytes @param {string | undefined} format
 */
async function bareStill(bytes, format) {
  if (format !== 'png' && format !== 'gif') return null
  const { barePNG, bareGIF } = await import('./animation.js')
  const parts = (format === 'png' ? barePNG : bareGIF)(bytes, true)
  return parts && new Blob(parts, { type: `image/${format}` })
}
